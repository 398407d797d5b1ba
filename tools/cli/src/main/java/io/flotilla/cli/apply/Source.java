package io.flotilla.cli.apply;

import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.wire.text.Amounts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The text of a file, or of standard input. Whatever cannot be read is an error and is never skipped, because {@code --prune} would delete
 * what it defines.
 *
 * @param name for messages
 */
@NullMarked
record Source(String name, String text) {
    static final Path STANDARD_INPUT = Path.of("-");
    static final int MAX_BYTES = 16 << 20;

    private static final int MAX_FILES = 100_000;
    private static final Pattern DEFINITIONS = Pattern.compile("(?is).*\\.(ya?ml|json)");

    /** Replaces each folder with the YAML and JSON files in it and below it, in order. */
    static List<Path> files(List<Path> arguments) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : arguments) {
            files.addAll(!path.equals(STANDARD_INPUT) && Files.isDirectory(path) ? filesIn(path) : List.of(path));
        }
        return files;
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path dir, BasicFileAttributes attributes) {
                return isHidden(dir) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                // Only a broken link has a link's attributes. It may have led to a folder.
                if (!isHidden(file)
                        && (attributes.isSymbolicLink()
                                || DEFINITIONS.matcher(file.toString()).matches())) {
                    files.add(file);
                }
                if (files.size() > MAX_FILES) {
                    throw new CommandException(folder + " has more than " + MAX_FILES + " files; split it by scope");
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return isHidden(file) ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
            }

            // Kubernetes mounts each file of a ConfigMap three times, twice under names such as ..data.
            private boolean isHidden(Path path) {
                return !path.equals(folder) && path.getFileName().toString().startsWith(".");
            }
        });
        if (files.isEmpty()) {
            throw new CommandException(
                    folder + " has no .yaml, .yml or .json file; `flotilla export` writes one to start from");
        }
        return files.stream().sorted().toList();
    }

    static Source read(Path file, InputStream standardInput) throws IOException {
        if (file.equals(STANDARD_INPUT)) {
            return read("standard input", standardInput);
        }
        String name = Escapes.line(file.toString());
        try (InputStream in = Files.newInputStream(file)) {
            return read(name, in);
        } catch (NoSuchFileException e) {
            throw new CommandException(name + " does not exist; `flotilla export` writes a file to start from");
        }
    }

    private static Source read(String name, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new CommandException(
                    name + " is larger than " + Amounts.bytes(MAX_BYTES) + "; split it into several files");
        }
        return new Source(name, YamlParser.decode(name, bytes));
    }
}
