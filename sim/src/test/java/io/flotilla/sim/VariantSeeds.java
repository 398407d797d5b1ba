package io.flotilla.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The seed that last caught each wrong variant. It only saves time: if it misses, the search continues with other seeds. */
final class VariantSeeds {

    private static final Path FILE = Path.of("src/test/resources/io/flotilla/sim/variant-seeds.txt");

    private VariantSeeds() {}

    /** Returns 1 for a variant without a stored seed. */
    static synchronized long of(WrongVariant wrong) throws IOException {
        return Files.readAllLines(FILE).stream()
                .filter(line -> line.startsWith(wrong + " "))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .findFirst()
                .orElse(1);
    }

    /** Returns the command that searches from a seed on, and stores the first that catches the variant. */
    static String command(WrongVariant wrong, long first) {
        return "mvn verify -Pfull -pl sim -am -Dtest='WrongVariantsTest#isCaught' -Dsurefire.failIfNoSpecifiedTests=false"
                + " -Dflotilla.sim.write=true -Dflotilla.sim.variants=" + wrong + " -Dflotilla.sim.first=" + first;
    }

    static synchronized void store(WrongVariant wrong, long seed) throws IOException {
        Stream<String> others = Files.readAllLines(FILE).stream().filter(line -> !line.startsWith(wrong + " "));
        List<String> lines =
                Stream.concat(others, Stream.of(wrong + " " + seed)).sorted().toList();
        Files.write(FILE, lines);
    }
}
