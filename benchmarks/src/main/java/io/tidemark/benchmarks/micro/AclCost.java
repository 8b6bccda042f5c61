// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import io.tidemark.benchmarks.report.MedianInterval;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code benchmarks acls}: what ACLs add to a broker's work for one batch. One thread writes to one log and switches the
 * authorizer every few writes, so that noise affects all variants alike. A second variant without ACLs shows the remaining error.
 */
@Command(name = "acls", description = "Measure the cost of ACLs on the produce path, without network or replication.")
public final class AclCost implements Callable<Integer> {
    private static final int WRITES_PER_TURN = 4;
    private static final int TURNS_PER_ROUND = 9;
    private static final String WRITER = "writer";

    @Option(names = "--acls", description = "Number of ACLs. Default: ${DEFAULT-VALUE}.")
    private int aclCount = 10_000;

    @Option(
            names = "--batch-bytes",
            split = ",",
            defaultValue = "1024,16384",
            description = "Default: ${DEFAULT-VALUE}.")
    private List<Integer> batchSizes = new ArrayList<>();

    @Option(names = "--rounds", description = "Measured rounds, 1 to 1000. Default: ${DEFAULT-VALUE}.")
    private int rounds = 500;

    /** For the command line. */
    public AclCost() {}

    private record Variant(String name, ProduceRequests requests, List<Double> nanos) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (aclCount < 1 || rounds < 1 || rounds > 1_000) {
            System.err.println("--acls must be 1 or more, and --rounds 1 to 1000");
            return CommandLine.ExitCode.USAGE;
        }
        System.out.println("| Batch bytes | Authorizer | ns per batch | Extra time (95 % interval) |");
        System.out.println("|---|---|---|---|");
        for (int batchBytes : batchSizes) {
            LoneBroker broker = new LoneBroker();
            broker.batchBytes = batchBytes;
            broker.open();
            try {
                print(batchBytes, measure(broker));
            } finally {
                broker.close();
            }
        }
        return 0;
    }

    private List<Variant> measure(LoneBroker broker) {
        ProduceRequests guarded = broker.requests(authorizer(aclCount));
        if (broker.produce(guarded, context("stranger")).getError() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
            throw new IllegalStateException("a user without an ACL was not denied");
        }
        List<Variant> variants = List.of(
                new Variant("off", broker.requests(Authorizer.ALLOW_ALL), new ArrayList<>()),
                new Variant("off (control)", broker.requests(Authorizer.ALLOW_ALL), new ArrayList<>()),
                new Variant("1 ACL", broker.requests(authorizer(1)), new ArrayList<>()),
                new Variant(aclCount + " ACLs", guarded, new ArrayList<>()));

        TurnOrder order = new TurnOrder(variants.size(), 1);
        for (int round = -2 * rounds; round < rounds; round++) {
            if (round == 0) {
                variants.forEach(variant -> variant.nanos.clear());
            }
            round(broker, variants, order);
        }
        return variants;
    }

    /** Records each variant's median turn, which leaves out collections and segment rolls. */
    private static void round(LoneBroker broker, List<Variant> variants, TurnOrder order) {
        RequestContext writer = context(WRITER);
        double[][] nanos = new double[variants.size()][TURNS_PER_ROUND];
        for (int turn = 0; turn < TURNS_PER_ROUND; turn++) {
            for (int index : order.next()) {
                nanos[index][turn] = turn(broker, variants.get(index).requests, writer);
            }
        }
        for (int index = 0; index < nanos.length; index++) {
            Arrays.sort(nanos[index]);
            variants.get(index).nanos.add(MedianInterval.median(nanos[index]));
        }
    }

    private static double turn(LoneBroker broker, ProduceRequests requests, RequestContext writer) {
        long startNanos = System.nanoTime();
        for (int i = 0; i < WRITES_PER_TURN; i++) {
            ProduceResponse response = broker.produce(requests, writer);
            if (response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
                throw new IllegalStateException("a write failed: " + response);
            }
        }
        return (System.nanoTime() - startNanos) / (double) WRITES_PER_TURN;
    }

    private static void print(int batchBytes, List<Variant> variants) {
        for (Variant variant : variants) {
            MedianInterval ratio = MedianInterval.ofRatios(variant.nanos, variants.get(0).nanos);
            System.out.printf(
                    Locale.ROOT,
                    "| %d | %s | %.0f | %+.1f %% (%+.1f to %+.1f) |%n",
                    batchBytes,
                    variant.name,
                    MedianInterval.of(variant.nanos).median(),
                    100 * (ratio.median() - 1),
                    100 * (ratio.low() - 1),
                    100 * (ratio.high() - 1));
        }
    }

    private static RequestContext context(String user) {
        return new RequestContext(Principal.user(user), "grpc", "127.0.0.1:50000", "");
    }

    private static Authorizer authorizer(int count) {
        TableChanges rows = TableChanges.NONE.put(SecurityTables.ACLS, allowWrite(WRITER, LoneMetadata.TOPIC));
        for (int i = 1; i < count; i++) {
            rows = rows.put(SecurityTables.ACLS, nearMiss(i));
        }
        ClusterImage base = new LoneMetadata().image();
        ClusterImage image = new ClusterImage(
                base.index(),
                base.clusterId(),
                base.brokers(),
                base.topics(),
                base.topicIds(),
                base.clusterConfigs(),
                base.nextProducerId(),
                base.featureLevel(),
                Tables.EMPTY.apply(rows));
        AclAuthorizer authorizer =
                new AclAuthorizer(AuthorizationMode.AUTHORIZATION_MODE_ENFORCE, Set.of(), AuditLog.NONE);
        authorizer.onImage(base, image, ClusterDelta.empty(base.index(), image.index()));
        authorizer.readyAt(image.index());
        return authorizer;
    }

    /** An ACL that matches either the writer or the topic, so that an index on only one of them would not help. */
    private static Acl nearMiss(int number) {
        String otherTopic = LoneMetadata.TOPIC.substring(0, 1 + number % LoneMetadata.TOPIC.length()) + number;
        Acl.Builder acl =
                switch (number % 5) {
                    case 0, 1 -> allowWrite(WRITER, otherTopic).toBuilder();
                    case 2 -> allowWrite(Acls.WILDCARD, otherTopic).toBuilder();
                    default -> allowWrite("user-" + number, LoneMetadata.TOPIC).toBuilder();
                };
        if (number % 2 == 0) {
            acl.setPatternType(AclPatternType.ACL_PATTERN_TYPE_PREFIXED);
        }
        if (number % 7 == 0) {
            acl.setPermissionType(AclPermissionType.ACL_PERMISSION_TYPE_DENY);
        }
        return acl.build();
    }

    private static Acl allowWrite(String user, String topic) {
        return Acls.allow(
                "User:" + user, AclOperation.ACL_OPERATION_WRITE, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, topic);
    }
}
