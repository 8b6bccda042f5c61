// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import static io.tidemark.cli.install.Administrator.THREE_HOSTS;
import static io.tidemark.cli.install.Administrator.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.client.metadata.ClientProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterInitTest {
    private Administrator admin = new Administrator(Path.of(""));

    @BeforeEach
    void hasAnEmptyHome(@TempDir Path home) {
        admin = new Administrator(home);
    }

    @Test
    void onlyTheProfileHasEverySecretAndNoneIsPrinted() throws IOException {
        CommandRun run = admin.init(THREE_HOSTS);
        String passphrase =
                Files.readString(admin.profile().resolve("backup.passphrase")).strip();

        assertThat(run.out() + run.err()).contains("away from the site").doesNotContain(passphrase, "PRIVATE KEY");
        assertThat(files("one").get(HostFiles.BACKUP_ENVIRONMENT)).contains(passphrase);
        assertThat(files("two").keySet())
                .containsExactly(
                        "/etc/systemd/system/tidemark.service",
                        "/etc/tidemark/certs/client-ca.crt",
                        "/etc/tidemark/certs/node-2.pem",
                        "/etc/tidemark/certs/node-ca.crt",
                        HostFiles.CONFIG);
        assertThat(files("one").keySet()).noneMatch(path -> path.endsWith(".key") || path.contains("admin"));
        assertThat(Files.getPosixFilePermissions(admin.profile()))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        for (Path file : contents(admin.profile()).keySet()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo(file.toString().endsWith(".crt") ? "rw-r--r--" : "rw-------");
        }
    }

    @Test
    void aMovedProfileStillFindsItsCertificates() throws IOException {
        admin.init(THREE_HOSTS);
        Path moved = Files.move(admin.profile(), admin.home().resolve("moved"));

        assertThat(ClientProperties.read(moved.resolve("client.properties")))
                .containsEntry(
                        "ssl.key.location",
                        moved.resolve("certs/user-admin.pem").toString())
                .containsEntry("bootstrap.servers", "one:9092,two:9092,three:9092");
    }

    @Test
    void aRepeatOrAFurtherHostChangesNoOtherBundle() throws IOException {
        admin.init(THREE_HOSTS + " --keep 7d --set num.partitions=6");
        List<Map<String, String>> before = List.of(files("one"), files("two"), files("three"));

        admin.init(THREE_HOSTS);
        admin.init("--add-host four=a");
        Map<String, String> added = files("four");
        admin.init("--add-host four=a");

        assertThat(List.of(files("one"), files("two"), files("three"))).isEqualTo(before);
        assertThat(files("four")).isEqualTo(added);
        assertThat(added.get(HostFiles.CONFIG)).contains("node.id=4\n", "process.roles=broker\n", "num.partitions=6\n");
    }

    @Test
    void aFurtherHostDoesNotTakeACertificateThatWasIssuedByHand() throws IOException {
        admin.init(THREE_HOSTS);
        Path own = Files.writeString(admin.profile().resolve("certs/node-4.pem"), "mine");

        admin.init("--add-host four=a");

        assertThat(own).hasContent("mine");
        assertThat(files("four").get(HostFiles.CONFIG)).contains("node.id=5\n");
    }

    @Test
    void aRemovedBrokerLeavesNoBundleAndItsIdIsNotReused() throws IOException {
        admin.init(THREE_HOSTS);
        admin.init("--add-host fuor=a");
        Map<String, String> before = files("one");

        assertThat(admin.init("--remove-host fuor --add-host four=a").out()).doesNotContain("fuor");

        assertThat(admin.bundle("fuor")).doesNotExist();
        assertThat(files("one")).isEqualTo(before);
        assertThat(files("four").get(HostFiles.CONFIG)).contains("node.id=5\n");
    }

    @Test
    void aVotersSuccessorGetsItsIdAndBackupButNotItsKey() throws IOException {
        admin.init(THREE_HOSTS);
        String certificate = files("one").get("/etc/tidemark/certs/node-1.pem");

        admin.init("--remove-host one --add-host uno=a");

        assertThat(files("two").get(HostFiles.CONFIG)).contains("voters=1@uno:9093:9092,2@two");
        assertThat(files("uno")).containsKey(HostFiles.BACKUP_ENVIRONMENT);
        assertThat(files("uno").get("/etc/tidemark/certs/node-1.pem"))
                .isNotNull()
                .isNotEqualTo(certificate);
    }

    @Test
    void aVoterThatOnlyChangesItsRackIsNotToBeDismantled() {
        admin.init(THREE_HOSTS);

        assertThat(admin.init("--remove-host two --add-host two=d").err())
                .contains("install the new bundle")
                .doesNotContain("delete its keys");
    }

    @Test
    void aVoterOfALargerClusterNeedsNoSuccessorButTheBackupNeedsAHost() throws IOException {
        admin.init("--host one=a,two=b,three=c,four=a --repo /mnt/b");

        assertThat(admin.tryInit("--remove-host one").err()).contains("--backup-host");
        assertThat(admin.init("--remove-host one --backup-host four").err()).contains("two voters");
        assertThat(files("four").get(HostFiles.CONFIG)).contains("voters=2@two:9093:9092,3@three:9093:9092\n");
    }

    @Test
    void aLaterHostTakesTheVoteThatARemovalLeftVacant() throws IOException {
        admin.init("--host one=a,two=b,three=c,four=a --repo /mnt/b");
        admin.init("--remove-host three");

        assertThat(admin.init("--add-host five=b,six=c").err())
                .contains("tidemark quorum add six:9092 --profile prod")
                .doesNotContain("two voters");
        assertThat(files("five").get(HostFiles.CONFIG))
                .contains("voters=1@one:9093:9092,2@two:9093:9092,6@six:9093:9092\n");
    }

    @ParameterizedTest
    @CsvSource({
        "GOOGLE_APPLICATION_CREDENTIALS, '{\"private_key\": \"k\"}', '{\"credential_source\": {}}'",
        "AZURE_CLIENT_CERTIFICATE_PATH, -----BEGIN PRIVATE KEY-----, -----BEGIN CERTIFICATE-----"
    })
    void aFileWithTheStoresKeyIsCarriedToTheBackupsHost(String variable, String key, String noKey) throws IOException {
        Path file = Files.writeString(admin.home().resolve("key"), noKey);
        String options = "--host one=a,two=b --repo gs://b --repo-env " + variable;
        assertThat(admin.tryInit(options).err()).contains("has no key");
        Files.writeString(file, key);
        admin.init(options);
        Files.delete(file);
        admin.init("--keep 7d");

        String installed = "/etc/tidemark/backup-" + variable + ".key";
        assertThat(files("one")).containsEntry(installed, key);
        assertThat(files("one").get(HostFiles.BACKUP_ENVIRONMENT)).contains(variable + "=\"" + installed + "\"");
        assertThat(files("two")).doesNotContainKey(installed);
    }

    @Test
    void theVotersAreInDistinctRacks() throws IOException {
        assertThat(admin.init("--host a1=a,a2=a,b1=b,b2=b,c1=c --repo /mnt/b").err())
                .doesNotContain("warning");

        assertThat(files("a2").get(HostFiles.CONFIG)).contains("voters=1@a1:9093:9092,3@b1:9093:9092,5@c1:9093:9092\n");
    }

    @ParameterizedTest
    @CsvSource({"'one=a,two=b', with one voter", "'one=a,two=a,three=b', fewer than three racks"})
    void aWeakLayoutGetsAWarning(String hosts, String warning) {
        assertThat(admin.init("--host " + hosts + " --repo /mnt/b").err()).contains(warning);
    }

    @Test
    void theStoresCredentialsArriveUnchanged() throws IOException, InterruptedException {
        CommandRun run = admin.init("--host one=a --repo s3://b/p?region=r&timeout=9 --repo-env AWS_SECRET_ACCESS_KEY");
        Path file = Files.writeString(admin.home().resolve("env"), files("one").get(HostFiles.BACKUP_ENVIRONMENT));

        Process shell = new ProcessBuilder(
                        "sh", "-c", ". \"$0\"; printf %s \"$AWS_SECRET_ACCESS_KEY $REPOSITORY\"", file.toString())
                .start();

        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo(Administrator.SECRET + " s3://b/p?region=r&timeout=9");
        assertThat(shell.waitFor()).isZero();
        assertThat(run.out() + run.err()).doesNotContain(Administrator.SECRET);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --repo /mnt/b                                              | there is no profile prod
            --add-host one=a                                           | there is no profile prod
            --host one=a                                               | needs a repository
            --host one --repo /mnt/b                                   | write one=RACK
            --host one:9092=a --repo /mnt/b                            | without a scheme or port
            --host ../one=a --repo /mnt/b                              | is not a host
            --host 10.0.0.256=a --repo /mnt/b                          | not a host name or IP address
            --host 0.0.0.0=a --repo /mnt/b                             | cannot reach 0.0.0.0
            --host localhost=a --repo /mnt/b                           | cluster start --secure
            --host one=a,ONE=b --repo /mnt/b                           | listed twice
            --host one=a --repo backup                                 | give an absolute directory
            --host one=a --repo s3://key:hunter2@bucket                | credentials in --repo-env
            --host one=a --repo /mnt/../var/lib/tidemark/b             | cannot keep a backup in /var/lib/tidemark/b
            --host one=a --repo /tmp/b                                 | cannot keep a backup
            --host one=a --repo s3://b/p?regoin=hunter2                | unknown option 'regoin'
            --host one=a --repo gs://b/p?region=r                      | unknown option 'region'
            --host one=a --repo s3://b/p?path-style=yes                | must be true or false
            --host one=a --repo s3://b/p?endpoint=minio:9000           | http:// or https://
            --host one=a --repo azure://c/p                            | name the storage account
            --host one=a --repo s3://b --repo-env AWS_ACCESS_KEY_ID    | AWS_SECRET_ACCESS_KEY is not
            --host one=a --repo s3://b --repo-env AWS_DEFAULT_PROFILE  | files of this machine
            --host one=a --repo s3://b --repo-env AWS_WEB_IDENTITY_TOKEN_FILE    | files of this machine
            --host one=a --repo gs://b --repo-env GOOGLE_APPLICATION_CREDENTIALS | no such file
            --host one=a --repo /mnt/b --remove-host two               | there is no profile prod
            --host one=a --repo /mnt/b --keep 30                       | no clear unit
            --host one=a --repo /mnt/b --backup-host two               | is not a host of the cluster
            --host one=a --repo /mnt/b --repo-env AWS_PROFILE          | export it first
            --host one=a --repo /mnt/b --repo-env AWS_KEY=hunter2      | without the value
            --host one=a --repo /mnt/b --set num.partition=6           | did you mean num.partitions
            --host one=a --repo /mnt/b --set authorizer.mode=off       | cannot change authorizer.mode
            --host one=a --repo /mnt/b --set log.dir=/data             | cannot change log.dir
            --host one=a --repo /mnt/b --days 0                        | valid for 1 to
            """)
    void badInputWritesNothing(String options, String cause) throws IOException {
        CommandRun run = admin.tryInit(options);

        assertThat(run.err()).contains(cause).doesNotContain("hunter2");
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(contents(admin.home())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --host other=a --repo /mnt/b | belongs to a cluster without other
            --add-host one=b             | is in rack a, not b
            --remove-host four           | has no host four
            --remove-host two            | name its successor with --add-host
            --remove-host two --add-host 10.0.0.256=b | not a host name or IP address
            --add-host four=a,four=b     | listed twice
            --add-host 10.0.0.256=a      | not a host name or IP address
            """)
    void badInputLeavesAProfileUnchanged(String options, String cause) throws IOException {
        admin.init(THREE_HOSTS);
        Map<Path, String> before = contents(admin.home());

        assertThat(admin.tryInit(options).err()).contains(cause);
        assertThat(contents(admin.home())).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"backup.passphrase, no such file", "certs/node-ca.key, node-ca.key", "plan.json, choose another name"})
    void aLostSecretIsNotReplaced(String file, String cause) throws IOException {
        admin.init(THREE_HOSTS);
        Files.delete(admin.profile().resolve(file));
        Map<Path, String> before = contents(admin.home());

        assertThat(admin.tryInit("--add-host four=a").err()).contains(cause);
        assertThat(contents(admin.home())).isEqualTo(before);
    }

    private Map<String, String> files(String host) throws IOException {
        return Bundle.read(admin.bundle(host)).files();
    }
}
