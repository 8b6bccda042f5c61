// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import com.google.gson.Gson;
import io.tidemark.cli.backup.RepositoryOptions;
import io.tidemark.cli.cert.Issuer;
import io.tidemark.cli.cluster.AdminFiles;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.Profile;
import io.tidemark.cli.terminal.TemporaryDirectory;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.disk.DurableFiles;
import io.tidemark.disk.PrivatePaths;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.PrivateFiles;
import io.tidemark.pki.Validity;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The directory of a profile: the plan, the keys, the passphrase and the bundles. Only a node that gets another host gets another key. */
record ProfileFiles(Profile profile, Issuer issuer, Terminal terminal) {
    private static final int PASSPHRASE_BYTES = 32;

    AdminFiles admin() {
        return new AdminFiles(profile.directory());
    }

    Path bundle(Host host) {
        return profile.directory().resolve("bundles").resolve(host.name() + ".zip");
    }

    private Path planFile() {
        return profile.directory().resolve("plan.json");
    }

    /** Empty for a name that is unused. */
    Optional<ClusterPlan> plan() throws IOException {
        if (Files.exists(profile.file()) || (Files.exists(profile.directory()) && Files.notExists(planFile()))) {
            throw CommandException.usage((Files.exists(profile.file()) ? profile.file() : profile.directory())
                    + " exists, and is not a profile of 'tidemark cluster init': choose another name");
        }
        if (Files.notExists(profile.directory())) {
            return Optional.empty();
        }
        String text = TextFiles.read(planFile());
        try {
            return Optional.of(Objects.requireNonNull(new Gson().fromJson(text, ClusterPlan.class)));
        } catch (RuntimeException corrupt) {
            // The cause may quote the store's credentials.
            throw CommandException.failed(planFile() + " is corrupt: restore it from your copy of the profile");
        }
    }

    /** Creates the profile, either completely or not at all. */
    void create(ClusterPlan plan, Home home) throws IOException {
        Files.createDirectories(profile.parent());
        Path draft = Files.createTempDirectory(profile.parent(), ".new-");
        try {
            var files = new ProfileFiles(
                    new Profile(profile.parent(), String.valueOf(draft.getFileName())), issuer, terminal);
            ClusterAuthorities.create(files.admin().certificates().path(), Validity.days(Validity.DEFAULT_CA_DAYS));
            byte[] secret = new byte[PASSPHRASE_BYTES];
            new SecureRandom().nextBytes(secret);
            PrivateFiles.write(
                    files.profile.passphraseFile(), Base64.getEncoder().encodeToString(secret) + "\n");
            files.store(plan, plan, home);
            Files.move(draft, profile.directory(), StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.forceDirectory(profile.parent());
        } finally {
            TemporaryDirectory.delete(draft);
        }
        admin().write(plan.bootstrap(), plan.bootstrap(), true);
    }

    void update(ClusterPlan before, ClusterPlan plan, Home home) throws IOException {
        store(before, plan, home);
        admin().write(plan.bootstrap(), plan.bootstrap(), true);
    }

    private void store(ClusterPlan before, ClusterPlan plan, Home home) throws IOException {
        String passphrase = RepositoryOptions.fromFile(profile.passphraseFile());
        Map<Path, CertifiedKey> issued = issueMissing(before, plan);
        for (Path outdated : issued.keySet()) {
            Files.deleteIfExists(outdated);
        }
        for (Host host : before.hosts()) {
            if (!plan.isHost(host.name())) {
                Files.deleteIfExists(bundle(host));
            }
        }
        // The plan comes first: a repeat issues the certificates that a crash has left out.
        PrivateFiles.write(planFile(), Json.pretty(plan) + "\n");
        PrivateFiles.write(profile.repositoryFile(), plan.backup().repository() + "\n");
        for (Map.Entry<Path, CertifiedKey> each : issued.entrySet()) {
            each.getValue().write(each.getKey());
        }
        PrivatePaths.restrict(profile.directory());
        for (Host host : plan.hosts()) {
            new HostFiles(plan, host)
                    .bundle(admin().certificates(), passphrase, home)
                    .write(bundle(host));
        }
    }

    private Map<Path, CertifiedKey> issueMissing(ClusterPlan before, ClusterPlan plan) throws IOException {
        CertificateDirectory files = admin().certificates();
        Map<Path, CertifiedKey> issued = new LinkedHashMap<>();
        for (String user : List.of(CertificateDirectory.ADMIN, HostFiles.BACKUP_USER)) {
            if (Files.notExists(files.user(user))) {
                issued.put(
                        files.user(user),
                        issuer.issue(
                                files.clientCa(),
                                files.clientCaKey(),
                                terminal,
                                (ca, validity) -> ca.issueUser(user, validity)));
            }
        }
        for (Host host : plan.hosts()) {
            if (!before.hosts().contains(host) || Files.notExists(files.node(host.nodeId()))) {
                issued.put(
                        files.node(host.nodeId()),
                        issuer.issue(
                                files.nodeCa(),
                                files.nodeCaKey(),
                                terminal,
                                (ca, validity) -> ca.issueNode(host.nodeId(), List.of(host.name()), validity)));
            }
        }
        return issued;
    }
}
