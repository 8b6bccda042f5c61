// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.store.CreateProbe;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class GcsContractTest extends CloudContract {
    private GcsServer gcs;

    @BeforeAll
    void start() throws IOException {
        gcs = new GcsServer();
    }

    @AfterAll
    void stop() {
        gcs.close();
    }

    @Override
    Loopback server() {
        return new Loopback("gs", gcs.port());
    }

    @Test
    void theProbeDetectsAStoreThatIgnoresTheCondition() throws IOException {
        FaultyProxy.Fault unconditional =
                (request, server) -> server.send(request.replace("ifGenerationMatch", "ignored"));
        withFaults("", unsafe -> assertThat(CreateProbe.isAtomic(unsafe)).isFalse(), unconditional, unconditional);
    }

    @Test
    void anIgnoredRangeIsNotReturnedAsData() throws IOException {
        store.createIfAbsent("a", CONTENT);
        withFaults(
                "",
                faulty -> assertFails(Kind.MISCONFIGURED, () -> faulty.get("a", 5, 5)),
                (request, server) -> server.send(request.replace("Range:", "Ignored:")));
    }

    @Test
    void aRetentionPolicyIsNotAPermissionError() throws IOException {
        String error =
                "{\"error\": {\"message\": \"Retained\", \"errors\": [{\"reason\": \"retentionPolicyNotMet\"}]}}";
        withFaults(
                "",
                locked -> assertFails(Kind.LOCKED, () -> locked.delete("a")),
                FaultyProxy.reply("403 Forbidden\r\nContent-Type: application/json", error));
    }
}
