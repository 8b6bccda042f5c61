// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.log.TierInputs;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.warning.Names;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.LogForks;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.PeakTraffic;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import io.tidemark.wire.ShareStates;
import io.tidemark.wire.StoredTimes;
import io.tidemark.wire.TopicAncestors;
import io.tidemark.wire.TopicStates;
import io.tidemark.wire.VoterPaths;
import java.util.Map;
import java.util.Set;

/** The directions of ARCHITECTURE.md. Each rule is a sentence of it; a broken one fails the build. */
@AnalyzeClasses(packages = "io.tidemark", importOptions = DoNotIncludeTests.class)
@ArchTag("ci")
class ArchitectureTest {
    private static final String GENERATED = "io.tidemark.v1..";
    private static final DescribedPredicate<JavaClass> PURE = resideInAnyPackage(
                    "io.tidemark.config..",
                    "io.tidemark.rate..",
                    "io.tidemark.client.transfer.follow..",
                    "io.tidemark.backup.capture..",
                    "io.tidemark.backup.catalog..",
                    "io.tidemark.backup.restore.plan..",
                    "io.tidemark.record..",
                    "io.tidemark.engine.replication..",
                    "io.tidemark.engine.group..",
                    "io.tidemark.engine.transaction..",
                    "io.tidemark.engine.security.acl..",
                    "io.tidemark.engine.quota..",
                    "io.tidemark.engine.drill..",
                    "io.tidemark.mirror.copy..",
                    "io.tidemark.metadata.image..",
                    "io.tidemark.metadata.command..",
                    "io.tidemark.metadata.recovery..",
                    "io.tidemark.mirror.sync..",
                    "io.tidemark.metadata.control..")
            .or(belongToAnyOf(ShareStates.class, TierBounds.class, TierInputs.class, StoredTimes.class));

    @ArchTest
    static final ArchRule theRecordFormatSeesOnlyPlainJavaAndTheCodecs = classes()
            .that()
            .resideInAPackage("io.tidemark.record..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    "io.tidemark.record..",
                    "java..",
                    "org.jspecify..",
                    "net.jpountz..",
                    "org.xerial.snappy..",
                    "com.github.luben.zstd.."));

    /** The runtime passes these to a replica, and they obey the replication core's rule. */
    private static final DescribedPredicate<JavaClass> TIER_INPUTS =
            belongToAnyOf(TierBounds.class, TierInputs.class).onResultOf(JavaClass::getBaseComponentType);

    @ArchTest
    static final ArchRule theReplicationCoreSeesOnlyRecordsAndPlainJava = classes()
            .that(resideInAPackage("io.tidemark.engine.replication..").or(TIER_INPUTS))
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.tidemark.engine.replication..",
                            "io.tidemark.record..",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.stream",
                            "java.nio",
                            "org.jspecify..")
                    .or(TIER_INPUTS));

    @ArchTest
    static final ArchRule theGroupCoreSeesOnlyKeysItsRecordsAndPlainJava = classes()
            .that()
            .resideInAPackage("io.tidemark.engine.group..")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.tidemark.engine.group..",
                            "io.tidemark.metadata.image..",
                            GENERATED,
                            "com.google.protobuf..",
                            "org.pcollections..",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.stream",
                            "java.nio",
                            "org.jspecify..")
                    .or(equivalentTo(Account.class))
                    .or(equivalentTo(Budget.class))
                    .or(equivalentTo(LogForks.class))
                    .or(equivalentTo(OffsetGaps.class))
                    .or(belongToAnyOf(ShareStates.class)));

    @ArchTest
    static final ArchRule pureCodeNeverSeesTheLedgerOfTheProcess =
            noClasses().that(PURE).should().dependOnClassesThat(equivalentTo(Ledger.class));

    /** Arithmetic that the controller shares with backups, and that obeys the controller's rule. */
    private static final DescribedPredicate<JavaClass> SHARED_ARITHMETIC = JavaClass.Predicates.belongToAnyOf(
                    VoterPaths.class,
                    OffsetGaps.class,
                    PeakTraffic.class,
                    RetractedSpans.class,
                    RetractionParts.class,
                    ErasedCopies.class,
                    ErasureCoverage.class,
                    RelatedTopics.class,
                    ReservedNames.class,
                    ArrivalStamp.class,
                    TopicAncestors.class,
                    TopicStates.class)
            .or(JavaClass.Predicates.simpleName("DiscardedTopics"));

    @ArchTest
    static final ArchRule controllerDecisionsSeeOnlyMetadataAndPlainJava = classes()
            .that(resideInAnyPackage(
                            "io.tidemark.metadata.image..",
                            "io.tidemark.metadata.command..",
                            "io.tidemark.metadata.control..")
                    .or(SHARED_ARITHMETIC))
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.tidemark.metadata.image..",
                            "io.tidemark.metadata.command..",
                            "io.tidemark.metadata.control..",
                            "io.tidemark.config..",
                            "io.tidemark.security..",
                            GENERATED,
                            "com.google.protobuf..",
                            "org.pcollections..",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.stream",
                            "java.util.regex",
                            "java.nio..",
                            "org.jspecify..")
                    .or(SHARED_ARITHMETIC));

    @ArchTest
    static final ArchRule pureCodeReadsNoClockAndNoEntropyAndStartsNoThread = noClasses()
            .that(PURE)
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(java.util.UUID.class, "randomUUID")
            .orShould()
            .dependOnClassesThat(assignableTo(java.util.Random.class))
            .orShould()
            .dependOnClassesThat(assignableTo(Thread.class))
            .orShould()
            .dependOnClassesThat(resideInAnyPackage("java.time..", "java.net..", "java.nio.file.."));

    @ArchTest
    static final ArchRule pureCodeUsesNoSaltedCollections = noClasses()
            .that(PURE)
            .should()
            .callMethodWhere(target(nameMatching("of|ofEntries|copyOf"))
                    .and(target(owner(assignableTo(Set.class).or(assignableTo(Map.class))))));

    @ArchTest
    static final ArchRule onlyTheChronicleLogSeesChronicle = noClasses()
            .that()
            .resideOutsideOfPackage("io.tidemark.engine.log.chronicle..")
            .should()
            .dependOnClassesThat(resideInAPackage("net.openhft.."));

    @ArchTest
    static final ArchRule onlyTheRatisPackageSeesRatis = noClasses()
            .that()
            .resideOutsideOfPackage("io.tidemark.metadata.ratis..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.ratis.."));

    @ArchTest
    static final ArchRule inTheEngineOnlyTransportAndItsWiringSeeGrpc = noClasses()
            .that(resideInAPackage("io.tidemark.engine..")
                    .and(DescribedPredicate.not(
                            resideInAnyPackage("io.tidemark.engine.transport..", "io.tidemark.engine.broker.."))))
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.grpc..", "io.netty.."));

    @ArchTest
    static final ArchRule theEngineNeverSeesTheClient = noClasses()
            .that(resideInAnyPackage("io.tidemark.engine..", "io.tidemark.metadata.."))
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.tidemark.client..", "io.tidemark.cli.."));

    @ArchTest
    static final ArchRule theTierSeesOnlyTheStoresOfTheBackup = noClasses()
            .that(resideInAPackage("io.tidemark.tier.."))
            .should()
            .dependOnClassesThat(resideInAPackage("io.tidemark.backup..")
                    .and(DescribedPredicate.not(resideInAPackage("io.tidemark.backup.store.."))));

    @ArchTest
    static final ArchRule theEngineSeesNoObjectStore = noClasses()
            .that(resideInAnyPackage("io.tidemark.engine..", "io.tidemark.metadata.."))
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.tidemark.tier..", "io.tidemark.backup.."));

    @ArchTest
    static final ArchRule theClientSeesOnlyTheContract = noClasses()
            .that(resideInAPackage("io.tidemark.client.."))
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.tidemark.engine..", "io.tidemark.metadata..", "io.tidemark.cli.."));

    @ArchTest
    static final ArchRule onlyCertificatesAndKeysUseBouncyCastle = noClasses()
            .that()
            .resideOutsideOfPackages("io.tidemark.pki..", "io.tidemark.tls..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.bouncycastle.."));

    @ArchTest
    static final ArchRule diagnosticsSeeOnlyTheClient = classes()
            .that(resideInAPackage("io.tidemark.diagnostics.."))
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.tidemark.diagnostics..",
                            "io.tidemark.client..",
                            GENERATED,
                            "com.google.protobuf..",
                            "java..",
                            "org.jspecify..")
                    .or(equivalentTo(ReservedNames.class))
                    .or(equivalentTo(Names.class))
                    .or(equivalentTo(VoterPaths.class))
                    .or(equivalentTo(StoredTimes.class)));

    @ArchTest
    static final ArchRule theConsoleSeesNoProducerAndNoServerCode = noClasses()
            .that(resideInAPackage("io.tidemark.console.."))
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.tidemark.client.producer..", "io.tidemark.engine..", "io.tidemark.metadata.."));

    @ArchTest
    static final ArchRule repairsSeeNoTerminalAndNoServerCode = noClasses()
            .that(resideInAPackage("io.tidemark.repair.."))
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.tidemark.cli..", "picocli..", "io.tidemark.engine..", "io.tidemark.metadata.."));

    @ArchTest
    static final ArchRule theQuorumNeverSeesTheEngine = noClasses()
            .that(resideInAPackage("io.tidemark.metadata.."))
            .should()
            .dependOnClassesThat(resideInAPackage("io.tidemark.engine.."));

    @ArchTest
    static final ArchRule theLogKnowsNothingOfReplication = noClasses()
            .that(resideInAPackage("io.tidemark.engine.log.."))
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.tidemark.engine.replication..",
                    "io.tidemark.engine.runtime..",
                    "io.tidemark.engine.transport..",
                    "io.tidemark.engine.observe..",
                    "io.tidemark.engine.broker..",
                    "io.tidemark.metadata.."));

    @ArchTest
    static final ArchRule nothingOfTheEngineSeesItsCompositionRoot = noClasses()
            .that(resideInAPackage("io.tidemark.engine..")
                    .and(DescribedPredicate.not(resideInAPackage("io.tidemark.engine.broker.."))))
            .should()
            .dependOnClassesThat(resideInAPackage("io.tidemark.engine.broker.."));

    @ArchTest
    static final ArchTests nothingDependsOnTheLocale = ArchTests.in(LocaleRules.class);

    @ArchTest
    static final ArchRule packagesFormNoCycles = slices().matching("io.tidemark.(**)")
            .should()
            .beFreeOfCycles()
            .ignoreDependency(resideInAPackage(GENERATED), alwaysTrue());

    @ArchTest
    static final ArchRule noPackageIsNamedInternal = noClasses().should().resideInAPackage("..internal..");

    @ArchTest
    static final ArchTests packageSizes = ArchTests.in(PackageRules.class);

    @ArchTest
    static final ArchRule namesSayWhatAClassIs = noClasses()
            .that(DescribedPredicate.not(resideInAPackage(GENERATED)))
            .should()
            .haveNameMatching(".*(Manager|Utils?|Helper|Impl|Processor|Common)(\\$.*)?");
}
