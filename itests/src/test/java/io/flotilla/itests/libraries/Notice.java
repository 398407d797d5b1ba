package io.flotilla.itests.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One project's file in {@code licenses}, whose README describes the format. */
record Notice(String name, String text) {
    private static final Pattern JARS = Pattern.compile("(?m)^Jars: (.+)");
    private static final Pattern QUOTATION = Pattern.compile("(?m)^>>> .+\n\n.+");
    private static final Pattern PLACEHOLDER = Pattern.compile(
            "(?i)[<\\[{](year|yyyy|owner|fullname|organization|(name of )?(author|copyright \\w+))[>\\]}]");
    private static final Pattern HOLDER = Pattern.compile("Copyright.*\\d{4}|name no copyright holder");
    private static final Pattern LEGAL_FILE = Pattern.compile("(?i)(licen[cs]e|notice|copying)(?!.*\\.class$)");
    private static final Pattern APACHE_LICENSE =
            Pattern.compile("(?s)Apache License\\s+Version 2\\.0, January 2004.*?END OF TERMS AND CONDITIONS"
                    + "(\\s+APPENDIX.*?limitations under the License\\.)?");

    /** Returns what keeps the directory from being the notices of exactly these jars. */
    static List<String> problems(Path directory, List<Jar> jars) throws IOException {
        List<String> problems = new ArrayList<>();
        List<Jar> uncovered = new ArrayList<>(jars);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.txt")) {
            for (Path file : files) {
                Notice notice = new Notice(file.getFileName().toString(), Files.readString(file));
                List<Jar> covered = jars.stream().filter(notice::covers).toList();
                uncovered.removeAll(covered);
                notice.check(covered, problems);
            }
        }
        uncovered.forEach(jar -> problems.add(jar.name() + " has no notice"));
        return problems;
    }

    private boolean covers(Jar jar) {
        return JARS.matcher(text)
                .results()
                .flatMap(line -> Stream.of(line.group(1).split(" ")))
                .map(glob -> jar.path().getFileSystem().getPathMatcher("glob:" + glob))
                .anyMatch(glob -> glob.matches(jar.path().getFileName()));
    }

    private void check(List<Jar> covered, List<String> problems) throws IOException {
        if (covered.isEmpty()) {
            problems.add(name + " covers no jar");
        }
        if (PLACEHOLDER.matcher(text).find() || !HOLDER.matcher(text).find()) {
            problems.add(name + " is a template: it must name the copyright holders");
        }
        if (!QUOTATION.matcher(text).find()) {
            problems.add(name + " does not say where its text came from");
        }
        String quoted = comparable(text);
        for (Jar jar : covered) {
            jar.read(LEGAL_FILE.asPredicate()).forEach((entry, bytes) -> {
                if (!quoted.contains(comparable(new String(bytes, UTF_8)))) {
                    problems.add(name + " lacks " + entry + " of " + jar.name());
                }
            });
        }
    }

    /** Drops white space, and the Apache License, which Flotilla ships once. */
    private static String comparable(String text) {
        return APACHE_LICENSE.matcher(text).replaceAll("").replaceAll("\\s+", "");
    }
}
