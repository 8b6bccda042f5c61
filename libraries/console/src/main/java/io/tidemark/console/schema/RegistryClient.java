// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads schemas through the REST API of Confluent's registry. Every request goes to a path under one of its URLs: redirects are not
 * followed, and a reference is looked up by its subject and version. Not thread-safe.
 */
final class RegistryClient {
    /** For a schema and all that it refers to. */
    static final int BYTES_MAX = 1 << 20;

    static final int REFERENCES_MAX = 100;

    /** A schema and all that it refers to may take as long as so many requests that time out. */
    static final int TIMEOUTS_PER_SCHEMA = 6;

    /** The prefix of a subject in a context other than the default. */
    private static final Pattern CONTEXT = Pattern.compile("^:\\.[^:]*:");

    private final List<URI> urls;
    private final Resolver resolver;
    private final @Nullable String authorization;
    private final Duration timeout;
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NEVER)
            .build();

    /** The index of the URL that responded last. */
    private int current;

    @FunctionalInterface
    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    /** The registry cannot be used now, whichever schema is wanted. */
    static final class UnavailableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnavailableException(String reason) {
            super(reason);
        }
    }

    private record Response(
            @Nullable String subject,
            @Nullable String schemaType,
            @Nullable String schema,
            @Nullable List<Reference> references) {}

    private record Reference(
            @Nullable String name, @Nullable String subject, int version) {}

    /** @param timeout for one request */
    RegistryClient(List<URI> urls, @Nullable String credentials, Duration timeout, Resolver resolver) {
        this.urls = List.copyOf(urls);
        this.resolver = resolver;
        this.timeout = timeout;
        this.authorization = credentials == null
                ? null
                : "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    /** The schema that has this id in the context of the subject, last, after those that it needs. */
    List<SchemaText> read(int id, String subject) throws IOException {
        Lookup lookup = new Lookup();
        String path = "/schemas/ids/" + id;
        String what = "schema " + id;
        Response response = lookup.find(path + "?subject=" + encode(subject), what);
        // A registry may know the id only under its own subjects, which need not be named after the topic.
        lookup.add("", response == null ? lookup.get(path, what) : response, what, "");
        return lookup.found;
    }

    private static String encode(String subject) {
        return URLEncoder.encode(subject, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String contextOf(@Nullable String subject, String otherwise) {
        Matcher context = CONTEXT.matcher(Objects.requireNonNullElse(subject, ""));
        return context.find() ? context.group() : otherwise;
    }

    /** The JDK's client refuses a host name with an underscore, as Compose allows it, so that one is given as its address. */
    private URI locate(URI url, String path) throws UnavailableException {
        String authority = url.getRawAuthority();
        if (url.getHost() == null) {
            String host = authority.replaceFirst(":\\d*$", "");
            try {
                String address = resolver.resolve(host).getHostAddress();
                authority =
                        (address.contains(":") ? "[" + address + "]" : address) + authority.substring(host.length());
            } catch (UnknownHostException unknown) {
                throw new UnavailableException(
                        "cannot reach the registry: its host is unknown; check --schema-registry");
            }
        }
        return URI.create(url.getScheme() + "://" + authority + url.getRawPath().replaceAll("/+$", "") + path);
    }

    private final class Lookup {
        private final Duration limit = timeout.multipliedBy(TIMEOUTS_PER_SCHEMA);
        private final long deadlineNanos = System.nanoTime() + limit.toNanos();
        private final List<SchemaText> found = new ArrayList<>();
        private final Set<String> named = new HashSet<>();
        private int bytesLeft = BYTES_MAX;

        /** A reference without a context lies in that of the schema which has it. */
        void add(String name, Response response, String what, String outerContext) throws IOException {
            String context = contextOf(response.subject, outerContext);
            String type = Objects.requireNonNullElse(response.schemaType, "AVRO");
            // JSON describes itself, so its references are not needed.
            for (Reference reference :
                    response.references == null || type.equals("JSON") ? List.<Reference>of() : response.references) {
                if (reference == null
                        || reference.name == null
                        || reference.subject == null
                        || reference.subject.matches("\\.{0,2}")) {
                    throw new UndecodableException(what + " has a reference without a valid name or subject");
                } else if (named.size() == REFERENCES_MAX && !named.contains(reference.name)) {
                    throw new UndecodableException("the schema has more than " + REFERENCES_MAX + " references");
                } else if (named.add(reference.name)) {
                    String subject = contextOf(reference.subject, "").isEmpty()
                            ? context + reference.subject
                            : reference.subject;
                    String path = "/subjects/" + encode(subject) + "/versions/" + reference.version + "?deleted=true";
                    String wanted = "version " + reference.version + " of subject " + subject;
                    add(reference.name, get(path, wanted), wanted, contextOf(subject, ""));
                }
            }
            found.add(new SchemaText(name, type, Objects.requireNonNull(response.schema)));
        }

        Response get(String path, String what) throws IOException {
            Response response = find(path, what);
            if (response == null) {
                throw new UndecodableException("the registry does not have " + what);
            }
            return response;
        }

        /** Null if the registry does not have it. */
        @Nullable
        Response find(String path, String what) throws IOException {
            for (int left = urls.size() - 1; ; left--) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw new UndecodableException(
                            "the schema and its references were not read within " + limit.toSeconds() + " s");
                }
                try {
                    return parse(send(locate(urls.get(current), path)), what);
                } catch (UnavailableException down) {
                    current = (current + 1) % urls.size();
                    if (left == 0) {
                        throw down;
                    }
                }
            }
        }

        private @Nullable Response parse(HttpResponse<byte[]> response, String what) throws IOException {
            int status = response.statusCode();
            if (status == 404) {
                return null;
            } else if (status == 403) {
                throw new UndecodableException("the registry refuses access to " + what + "; check the credentials");
            } else if (status == 401) {
                throw new UnavailableException(
                        "the registry requires valid credentials; pass --schema-registry-credentials");
            } else if (status != 200) {
                throw new UnavailableException(
                        "the registry responded with HTTP " + status + "; check it and --schema-registry");
            }
            bytesLeft -= response.body().length;
            try {
                Response parsed =
                        new Gson().fromJson(new String(response.body(), StandardCharsets.UTF_8), Response.class);
                if (parsed == null || parsed.schema == null) {
                    throw new JsonParseException("no schema");
                }
                return parsed;
            } catch (JsonParseException invalid) {
                throw new UnavailableException("the registry's response is not a schema; check --schema-registry");
            }
        }

        private HttpResponse<byte[]> send(URI target) throws IOException {
            HttpRequest.Builder request = HttpRequest.newBuilder(target)
                    .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
            if (authorization != null) {
                request.header("Authorization", authorization);
            }
            LimitedBody body = new LimitedBody(bytesLeft);
            CompletableFuture<HttpResponse<byte[]>> pending = http.sendAsync(request.build(), headers -> body);
            try {
                return pending.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException failed) {
                if (body.isTooLarge) {
                    throw new UndecodableException(
                            "the schema and its references exceed " + (BYTES_MAX >> 20) + " MiB");
                }
                throw new UnavailableException("cannot reach the registry: "
                        + (failed.getCause() instanceof ConnectException ? "the connection failed" : failed.getCause())
                        + "; check --schema-registry");
            } catch (TimeoutException late) {
                throw new UnavailableException("the registry did not respond within " + timeout.toSeconds() + " s");
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new UnavailableException("the request to the registry was interrupted");
            } finally {
                pending.cancel(true);
            }
        }
    }

    /** Collects a response, and abandons one that is too long. */
    private static final class LimitedBody implements HttpResponse.BodySubscriber<byte[]> {
        private final CompletableFuture<byte[]> result = new CompletableFuture<>();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final int bytesMax;
        private Flow.@Nullable Subscription subscription;
        private volatile boolean isTooLarge;

        LimitedBody(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Override
        public CompletionStage<byte[]> getBody() {
            return result;
        }

        @Override
        public void onSubscribe(Flow.Subscription started) {
            subscription = started;
            started.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                if (buffer.remaining() > bytesMax - bytes.size()) {
                    isTooLarge = true;
                    onError(new IOException("the response is too long"));
                    Objects.requireNonNull(subscription).cancel();
                    return;
                }
                byte[] part = new byte[buffer.remaining()];
                buffer.get(part);
                bytes.writeBytes(part);
            }
        }

        @Override
        public void onError(Throwable failure) {
            result.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            result.complete(bytes.toByteArray());
        }
    }
}
