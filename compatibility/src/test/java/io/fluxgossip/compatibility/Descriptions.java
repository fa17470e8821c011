package io.fluxgossip.compatibility;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The Javadoc of public types and methods, read from source files. */
final class Descriptions extends TreePathScanner<@Nullable Void, String> {

    /** Public types and methods without a description. */
    final List<String> missing = new ArrayList<>();

    /** A row of Markdown for each public type: its name and the first sentence of its description. */
    final List<String> types = new ArrayList<>();

    private final DocTrees docs;

    private Descriptions(DocTrees docs) {
        this.docs = docs;
    }

    /** Reads the files of these packages below a directory. */
    static Descriptions of(Path sources, Collection<String> packages) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String name : packages) {
            try (Stream<Path> inPackage = Files.list(sources.resolve(name.replace('.', '/')))) {
                inPackage
                        .filter(file -> file.toString().endsWith(".java"))
                        .sorted()
                        .forEach(files::add);
            }
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(files));
            Descriptions found = new Descriptions(DocTrees.instance(task));
            for (CompilationUnitTree file : task.parse()) {
                found.scan(file, "");
            }
            return found;
        }
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, String around) {
        if (!isPublic(type.getModifiers())) {
            return null;
        }
        String name = around + type.getSimpleName();
        recordIfMissing(name);
        String comment = comment();
        types.add("| `" + name + "` | " + comment.split("(?<=\\.)(\\s|$)", 2)[0].replaceAll("\\s+", " ") + " |");
        return super.visitClass(type, name + ".");
    }

    /**
     * Overriding methods inherit their description, the constructors of records have that of the record, and the
     * methods of an exhaustive reader are named after the type for which they are called.
     */
    @Override
    public @Nullable Void visitMethod(MethodTree method, String type) {
        boolean inherits = method.getModifiers().getAnnotations().stream()
                .anyMatch(
                        annotation -> annotation.getAnnotationType().toString().equals("Override"));
        boolean ofRecord = method.getReturnType() == null && isIn(Tree.Kind.RECORD);
        if (isPublic(method.getModifiers()) && !inherits && !ofRecord) {
            recordIfMissing(type + method.getName());
        }
        return null;
    }

    private boolean isPublic(ModifiersTree modifiers) {
        return modifiers.getFlags().contains(Modifier.PUBLIC)
                || (isIn(Tree.Kind.INTERFACE) && !modifiers.getFlags().contains(Modifier.PRIVATE));
    }

    private boolean isIn(Tree.Kind kind) {
        return getCurrentPath().getParentPath().getLeaf().getKind() == kind;
    }

    private void recordIfMissing(String name) {
        if (comment().isBlank()) {
            missing.add(name);
        }
    }

    private String comment() {
        String comment = docs.getDocComment(getCurrentPath());
        return comment == null ? "" : comment.strip();
    }
}
