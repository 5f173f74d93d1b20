package io.pharos.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ThrowTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Finds the string literals from which servers build the sentences that the console translates. */
final class PhraseSources {
    private static final List<String> MODULES =
            List.of("admin", "broker", "broker-core", "console", "grpc", "nameserver", "protocol");

    /** Every literal counts in the files with such a path. */
    private static final Pattern PATH =
            Pattern.compile("admin/internal/(doctor/|drain/Pending)|broker/admin/trace/(?!\\w+Feature)\\w+\\.java");

    /** The arguments of these constructors count anywhere. */
    private static final Pattern CONSTRUCTOR = Pattern.compile(
            "Blocker|Finding|GroupFinding|TraceEvent|LimitWarning|SlotProblem|StorageProblem|ReplicationStatus"
                    + "|GetStalls\\.Stall|GetLanes\\.Problem|TableLimit\\.Description");

    /** Files that supply parts of sentences, or one method or variable of a file. */
    static final Set<String> SUPPLIERS = Set.of(
            "Blocker",
            "BrokerGroup#remedyWhenDown",
            "BrokerRoster#problem",
            "BrokerRoster#remedy",
            "CatalogStatus",
            "ClientsFeature#rules",
            "Conflict",
            "ConsumerBacklog",
            "Drain",
            "DrainPlan",
            "DuplicateClientIds",
            "Edits#changes",
            "Edits#creations",
            "ExpiryTraces",
            "FixedAcks#status",
            "GetCatalogStatus#describe",
            "GetFailures#text",
            "GroupAdmin#isPaused",
            "GroupDraft#problemOfBase",
            "GroupFinding",
            "GroupSources",
            "GrpcEndpoints",
            "LaneReports#problems",
            "LaneRule#reason",
            "LaneTraces",
            "LeftTopic",
            "LiteBacklog",
            "LiteTotals",
            "Losses",
            "Member#differenceFrom",
            "MessageTracer",
            "MovePreview#findFailing",
            "OrderingKeySearch",
            "PresentStates",
            "ProducerWatch",
            "Replica#remedyWhenUnregistered",
            "SavedMessages",
            "SlotProblem",
            "StallTexts",
            "StandbyCheck#differences",
            "StandbyCheck#wrongKey",
            "StorageProblem",
            "StorageReport#localExcess",
            "StuckQueues#reasonFor",
            "StuckQueues#sentence",
            "TableLimit#warning",
            "TeamFindings",
            "TopicKeys",
            "TraceRecords",
            "UnorderedRead",
            "Availability");

    /** Only the command line prints these. */
    private static final Set<String> NOTES = Set.of("Doctor#inactiveCatalogs", "LossChecks#noteOnAbandoned");

    private static final Pattern NO_SENTENCE = Pattern.compile("(?s)LOG\\.\\w+|.*\\.(contains|matches|startsWith)");

    final List<Literal> literals = new ArrayList<>();

    /** The entries of {@link #SUPPLIERS} that have had a literal. */
    final Set<String> suppliers = new HashSet<>();

    record Literal(String file, String text) {}

    PhraseSources(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> all = Files.walk(root.resolve(module).resolve("src/main/java"))) {
                all.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
            }
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, manager, null, null, null, manager.getJavaFileObjectsFromPaths(files));
            for (CompilationUnitTree unit : task.parse()) {
                String path = unit.getSourceFile().toUri().getPath();
                String file = path.substring(path.lastIndexOf('/') + 1, path.lastIndexOf('.'));
                new Collector(file).scan(unit, PATH.matcher(path).find() ? path : supplierOr(file, null));
            }
        }
    }

    private static @Nullable String supplierOr(String name, @Nullable String otherwise) {
        return SUPPLIERS.contains(name) ? name : otherwise;
    }

    /** Its argument is why the literals of a tree count; null if they do not. */
    private final class Collector extends TreeScanner<@Nullable Void, @Nullable String> {
        private final String file;

        Collector(String file) {
            this.file = file;
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, @Nullable String source) {
            String name = file + "#" + method.getName();
            return NOTES.contains(name) ? null : super.visitMethod(method, supplierOr(name, source));
        }

        @Override
        public @Nullable Void visitVariable(VariableTree variable, @Nullable String source) {
            return super.visitVariable(variable, supplierOr(file + "#" + variable.getName(), source));
        }

        @Override
        public @Nullable Void visitNewClass(NewClassTree call, @Nullable String source) {
            String type = call.getIdentifier().toString();
            return super.visitNewClass(
                    call, source == null && CONSTRUCTOR.matcher(type).matches() ? type : source);
        }

        @Override
        public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable String source) {
            return source != null
                            && NO_SENTENCE
                                    .matcher(call.getMethodSelect().toString())
                                    .matches()
                    ? scan(call.getMethodSelect(), source)
                    : super.visitMethodInvocation(call, source);
        }

        @Override
        public @Nullable Void visitThrow(ThrowTree refusal, @Nullable String source) {
            return null;
        }

        @Override
        public @Nullable Void visitAnnotation(AnnotationTree annotation, @Nullable String source) {
            return null;
        }

        @Override
        public @Nullable Void visitLiteral(LiteralTree literal, @Nullable String source) {
            if (source != null && literal.getValue() instanceof String text && text.contains(" ")) {
                literals.add(new Literal(file, text));
                suppliers.add(source);
            }
            return null;
        }
    }
}
