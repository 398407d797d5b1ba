package io.flotilla.cli.mirror;

import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.Usage;
import io.flotilla.cli.output.Escapes;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.client.mirror.Mirrors;
import io.flotilla.client.mirror.Mirrors.Action;
import io.flotilla.client.mirror.Mirrors.Selection;
import io.flotilla.wire.message.AlterMirrorResponse;
import io.flotilla.wire.text.Amounts;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** What {@code flotilla mirror create} and {@code update} share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
abstract class LinkCommand implements Runnable {
    private static final String TOPICS = "Copy the topics whose whole name matches, also later ones.";

    @Spec
    CommandSpec spec;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "NAME", description = "The link, as in the brokers' properties mirror.link.NAME.*.")
    private String name;

    @Option(
            names = "--groups",
            paramLabel = "REGEX",
            description =
                    "Copy the offsets and settings of the groups whose whole name matches; '' for none. A new link copies all.")
    private @Nullable String groups;

    @Option(
            names = "--rate",
            paramLabel = "BYTES",
            converter = Rate.class,
            description = "The most that each broker copies per second, such as 20m, or unlimited.")
    private @Nullable Long rate;

    @Option(names = "--dry-run", description = "Check the source, show the topics that match, and change nothing.")
    private boolean dryRun;

    @Command(name = "create", description = "Create a link, and start copying.")
    static final class Create extends LinkCommand {
        @Option(names = "--topics", paramLabel = "REGEX", required = true, description = TOPICS)
        private String topics;

        @Option(names = "--acls", description = "Copy ACLs.")
        private boolean acls;

        @Option(
                names = "--without-acls",
                description =
                        "Go on although ACLs protect the topics at the source, and this cluster has no authorizer.")
        private boolean withoutAcls;

        @Override
        public void run() {
            new Usage(spec).requireAtMostOne("--acls", "--without-acls");
            alter(Action.CREATE, topics, (acls || withoutAcls) ? acls : null, "Created");
        }
    }

    @Command(name = "update", description = "Change what a link copies, or how fast. Other settings stay.")
    static final class Update extends LinkCommand {
        @Option(names = "--topics", paramLabel = "REGEX", description = TOPICS)
        private @Nullable String topics;

        @Option(names = "--acls", negatable = true, description = "Copy ACLs, or stop copying them.")
        private @Nullable Boolean acls;

        @Override
        public void run() {
            Usage usage = new Usage(spec);
            usage.require(
                    acls != null || usage.given("--topics", "--groups", "--rate") > 0,
                    "Give at least one of --topics, --groups, --acls, --no-acls, --rate.");
            alter(Action.UPDATE, topics, acls, "Updated");
        }
    }

    final void alter(Action action, @Nullable String topics, @Nullable Boolean acls, String done) {
        AlterMirrorResponse response;
        try (KafkaClient client = cluster.connect()) {
            response = new Mirrors(client).alter(name, action, new Selection(topics, groups, acls, rate), dryRun);
        }
        PrintWriter out = spec.commandLine().getOut();
        String source = Escapes.line(Objects.requireNonNullElse(response.sourceClusterId(), "unknown"));
        out.printf("%s link %s from cluster %s.%n", dryRun ? "Checked" : done, name, source);
        if (!response.topics().isEmpty()) {
            out.printf(
                    "It matches %s: %s%n",
                    Amounts.count(response.topics().size(), "topic"), StatusFormat.some(response.topics()));
        }
        out.println(dryRun ? "Dry run: nothing was changed" : "Follow it with: flotilla mirror status " + name);
        MirrorCommand.warn(spec, response);
    }

    /** Reads bytes per second; -1 stands for no limit. */
    static final class Rate implements ITypeConverter<Long> {
        private static final Pattern RATE = Pattern.compile("([1-9]\\d{0,17})(?:([kmg])i?)?b?");

        @Override
        public Long convert(String text) {
            if (text.equals("unlimited")) {
                return -1L;
            }
            Matcher rate = RATE.matcher(text.toLowerCase(Locale.ROOT));
            if (rate.matches()) {
                long number = Long.parseLong(rate.group(1));
                int shift = rate.group(2) == null ? 0 : 10 * ("kmg".indexOf(rate.group(2)) + 1);
                if (number <= Long.MAX_VALUE >> shift) {
                    return number << shift;
                }
            }
            throw new TypeConversionException(
                    "'" + text + "' is not a rate; write bytes per second like 500k, 20m or 1g, or unlimited");
        }
    }
}
