package io.flotilla.bench.report;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A page of which some parts are made by programs: what stands between {@code <!-- begin NAME -->} and {@code <!-- end NAME -->}
 * is replaced, everything else is its writer's.
 */
public final class DocPage {
    private DocPage() {}

    /** Puts a part into a file; a file without it, or no file, gets it at its end. */
    public static void put(Path file, String name, String content) throws IOException {
        String page = Files.exists(file) ? Files.readString(file) : "";
        if (file.toAbsolutePath().getParent() != null) {
            Files.createDirectories(file.toAbsolutePath().getParent());
        }
        Files.writeString(file, with(page, name, content));
    }

    /** Replaces a part only in a file that has it. */
    static void replace(Path file, String name, String content) throws IOException {
        if (Files.exists(file) && Files.readString(file).contains("<!-- begin " + name + " -->")) {
            put(file, name, content);
        }
    }

    /** Lines for a part of which not everything could be measured. */
    public static String failures(Map<String, String> whyByWhat) {
        return whyByWhat.entrySet().stream()
                .map(failure -> "\nFailed: " + failure.getKey() + ": "
                        + failure.getValue().lines().findFirst().orElse("") + "\n")
                .collect(Collectors.joining());
    }

    static String with(String page, String name, String content) {
        String begin = "<!-- begin " + name + " -->";
        String end = "<!-- end " + name + " -->";
        String part = begin + "\n\n" + content.strip() + "\n\n" + end;
        int from = page.indexOf(begin);
        if (from < 0) {
            String gap = page.isEmpty() ? "" : page.endsWith("\n") ? "\n" : "\n\n";
            return page + gap + part + "\n";
        }
        int to = page.indexOf(end, from);
        if (to < 0) {
            throw new CommandException("the page has '" + begin + "' but no '" + end + "' after it; add it");
        }
        return page.substring(0, from) + part + page.substring(to + end.length());
    }
}
