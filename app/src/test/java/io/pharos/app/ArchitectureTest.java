package io.pharos.app;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.pharos.admin.internal.cluster.ChangeExecutor;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.Step;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.admin.internal.rpc.Poller;
import io.pharos.broker.client.filter.SqlLexer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * The rules between modules and packages. They are ordinary tests that call ArchUnit, so that they run whatever test
 * engines are found; the last test shows that a rule can fail.
 */
class ArchitectureTest {
    static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("/io/pharos/suite/"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.pharos");

    @Test
    void everyModuleIsImported() {
        for (String module : List.of(
                "base",
                "protocol",
                "remoting",
                "store",
                "s3",
                "server",
                "nameserver",
                "broker",
                "client",
                "admin",
                "console",
                "push",
                "app")) {
            assertThat(CLASSES)
                    .as(module)
                    .anyMatch(type -> type.getPackageName().startsWith("io.pharos." + module)
                            && !type.getSimpleName().equals("package-info"));
        }
    }

    @Test
    void moduleDependenciesGoOneWay() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("base")
                .definedBy("io.pharos.base..")
                .layer("protocol")
                .definedBy("io.pharos.protocol..")
                .layer("remoting")
                .definedBy("io.pharos.remoting..")
                .layer("store")
                .definedBy("io.pharos.store..")
                .layer("s3")
                .definedBy("io.pharos.s3..")
                .layer("server")
                .definedBy("io.pharos.server..")
                .layer("controller")
                .definedBy("io.pharos.controller..")
                .layer("nameserver")
                .definedBy("io.pharos.nameserver..")
                .layer("broker")
                .definedBy("io.pharos.broker..")
                .layer("client")
                .definedBy("io.pharos.client..")
                .layer("grpc")
                .definedBy("io.pharos.grpc..")
                .layer("http")
                .definedBy("io.pharos.http..")
                .layer("admin")
                .definedBy("io.pharos.admin..")
                .layer("console")
                .definedBy("io.pharos.console..")
                .layer("push")
                .definedBy("io.pharos.push..")
                .layer("app")
                .definedBy("io.pharos.app..")
                .whereLayer("base")
                .mayNotAccessAnyLayer()
                .whereLayer("protocol")
                .mayOnlyAccessLayers("base")
                .whereLayer("remoting")
                .mayOnlyAccessLayers("base", "protocol")
                .whereLayer("store")
                .mayOnlyAccessLayers("base", "protocol")
                .whereLayer("s3")
                .mayOnlyAccessLayers("base", "protocol", "store")
                .whereLayer("s3")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("server")
                .mayOnlyAccessLayers("base", "protocol", "remoting")
                .whereLayer("controller")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "server")
                .whereLayer("nameserver")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "server", "controller")
                .whereLayer("broker")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "server", "store")
                .whereLayer("client")
                .mayOnlyAccessLayers("base", "protocol", "remoting")
                .whereLayer("grpc")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "server", "broker", "client")
                .whereLayer("http")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "server", "broker")
                .whereLayer("admin")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "client")
                .whereLayer("console")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "client", "admin")
                .whereLayer("push")
                .mayOnlyAccessLayers("base", "protocol", "remoting", "server", "client")
                .whereLayer("app")
                .mayNotBeAccessedByAnyLayer()
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.pharos.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** An operation gets its members from one of these places, and passes them on. */
    @Test
    void fewPlacesReadTheMembers() {
        assertThat(CLASSES.get(Roster.class).getMethodCallsToSelf().stream()
                        .filter(call -> call.getName().equals("read")
                                && !call.getOriginOwner().isEquivalentTo(Roster.class))
                        .map(call -> call.getOriginOwner().getSimpleName()))
                .containsExactlyInAnyOrder(
                        "Survey",
                        "ClusterSnapshot",
                        "ClientCommand",
                        "AdminSession",
                        "ClusterReads",
                        "Drain",
                        "ClusterView",
                        "RegisteredReplicas",
                        "MirrorSearch",
                        "TopicSlots",
                        "RestoreGuards",
                        // It reads them again after a change, to find the groups that have returned meanwhile.
                        "ClusterCatalog");
    }

    @Test
    void everyToolMovesKeysBeforeItChangesABrokersPermission() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(OrderedStops.class)
                .should()
                .callMethod(ConfigAdmin.class, "setOnBrokers", Scope.class, Map.class)
                .check(CLASSES);
    }

    @Test
    void onlyTheExecutorRunsTheStepsOfAPlan() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(ChangeExecutor.class)
                .should()
                .callMethod(Step.class, "action")
                .check(CLASSES);
    }

    @Test
    void administrationWaitsOnlyInThePoller() {
        noClasses()
                .that()
                .resideInAPackage("io.pharos.admin..")
                .and()
                .doNotBelongToAnyOf(Poller.class)
                .should()
                .callMethod(Thread.class, "sleep", long.class)
                .orShould()
                .callMethod(TimeUnit.class, "sleep", long.class)
                .orShould()
                .callMethod(LockSupport.class, "parkNanos", long.class)
                .check(CLASSES);
    }

    @Test
    void onlyBaseReadsTheClock() {
        noClockOutside("io.pharos.base..").check(CLASSES);
    }

    @Test
    void staticFieldsAreFinal() {
        // ANTLR generates the lexer.
        fields().that()
                .areStatic()
                .and()
                .areNotDeclaredIn(SqlLexer.class)
                .should()
                .beFinal()
                .check(CLASSES);
    }

    @Test
    void onlyTheEntryPointEndsTheProcess() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName(Main.class.getName())
                .should()
                .callMethod(System.class, "exit", int.class)
                .orShould()
                .callMethod(Runtime.class, "halt", int.class)
                .orShould()
                .callMethod(Runtime.class, "exit", int.class)
                .check(CLASSES);
    }

    @Test
    void onlyTheTransportsKnowNetty() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.pharos.remoting..", "io.pharos.grpc..", "io.pharos.http..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(CLASSES);
    }

    @Test
    void onlyTheS3ModuleKnowsTheAwsSdk() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.pharos.s3..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon..")
                .check(CLASSES);
    }

    @Test
    void onlyTheHttpPackageSpeaksHttpAndWritesMetrics() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.pharos.server.http..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.sun.net.httpserver..", "io.prometheus.metrics.expositionformats..")
                .check(CLASSES);
    }

    @Test
    void httpPackageIsUsedOnlyByServerAssemblyAndIsIndependentOfIt() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.pharos.server",
                        "io.pharos.nameserver",
                        "io.pharos.broker",
                        "io.pharos.push",
                        "io.pharos.server.http..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.pharos.server.http..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage("io.pharos.server.http..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.pharos.server..").and(resideOutsideOfPackage("io.pharos.server.http..")))
                .check(CLASSES);
    }

    @Test
    void onlyTheCommandReadsTheEnvironment() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.pharos.app..")
                .should()
                .callMethod(System.class, "getenv")
                .orShould()
                .callMethod(System.class, "getenv", String.class)
                .check(CLASSES);
    }

    /** The exceptions read messages of the JDK or of their own parser, which have no code. */
    @Test
    void onlyKnownRemarksSearchesTheTextOfAFailure() {
        Set<String> searches = Set.of("contains", "startsWith", "endsWith", "matches", "indexOf");
        assertThat(CLASSES.stream()
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .filter(read -> Set.of("getMessage", "remark", "detail").contains(read.getName()))
                        .filter(read -> read.getOrigin().getMethodCallsFromSelf().stream()
                                .filter(call -> call.getTargetOwner().isEquivalentTo(String.class))
                                .filter(call -> searches.contains(call.getName()))
                                .map(call -> call.getLineNumber() - read.getLineNumber())
                                .anyMatch(distance -> distance == 0 || distance == 1))
                        .map(read -> read.getOriginOwner().getSimpleName()))
                .contains("BindFailed")
                .isSubsetOf("BindFailed", "DeadPeerDetection", "StandaloneCommand", "YamlValue");
    }

    @Test
    void aRuleThatIsBrokenFails() {
        assertThatThrownBy(() -> noClockOutside("io.pharos.nowhere..").check(CLASSES))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("SystemClock");
    }

    private static ArchRule noClockOutside(String packages) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(packages)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Instant.class, "now");
    }
}
