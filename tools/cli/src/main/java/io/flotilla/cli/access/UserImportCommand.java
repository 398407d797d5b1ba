package io.flotilla.cli.access;

import io.flotilla.broker.security.acl.Operation;
import io.flotilla.broker.security.acl.ResourceType;
import io.flotilla.cli.access.dump.UserDump;
import io.flotilla.cli.options.BootstrapOption;
import io.flotilla.cli.options.CommandException;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.ClientException;
import io.flotilla.client.admin.AccessExplainer;
import io.flotilla.client.admin.StoredCredential;
import io.flotilla.client.admin.Users;
import io.flotilla.client.connection.KafkaClient;
import io.flotilla.wire.frame.ErrorCode;
import io.flotilla.wire.message.ExplainAccessRequest;
import io.flotilla.wire.text.Amounts;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code flotilla user import}. */
@NullMarked
@SuppressWarnings("NullAway.Init") // picocli sets the fields
@Command(
        name = "import",
        description = {
            "Import Kafka's SCRAM users, who keep their passwords.",
            "Reads the output of `kafka-dump-log.sh --cluster-metadata-decoder`, or of `kafka-configs.sh --zookeeper"
                    + " HOST:PORT --describe --entity-type users`. If a line is bad, it imports nothing."
        })
final class UserImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @ParentCommand
    private UserCommand parent;

    @Mixin
    private BootstrapOption cluster;

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "The files, in any order; - is the standard input.")
    private List<Path> files;

    @Option(names = "--replace", description = "Also give existing users their passwords from Kafka.")
    private boolean replace;

    @Option(names = "--yes", description = "Import the users, instead of only listing them.")
    private boolean yes;

    @Option(names = "--json", description = Json.HELP)
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Map<String, List<StoredCredential>> found = read().users(this::warn);
        try (KafkaClient client = cluster.connect()) {
            Users users = new Users(client);
            Set<String> existing =
                    ClientException.beforeAlteringCluster(users::list).keySet();
            AccessExplainer explainer = new AccessExplainer(client);
            Map<String, List<StoredCredential>> chosen = new TreeMap<>();
            Listing listing = new Listing("user", "mechanisms", "action", "superUser");
            found.forEach((name, credentials) -> {
                boolean exists = existing.contains(name);
                boolean superUser = isSuperUser(explainer, name);
                List<String> mechanisms = credentials.stream()
                        .map(each -> each.mechanism().mechanismName())
                        .toList();
                listing.row(name, mechanisms, !exists ? "create" : replace ? "replace" : "keep", superUser);
                if (replace || !exists) {
                    chosen.put(name, credentials);
                    if (superUser) {
                        warn(name + " is a super user here: its password from Kafka gets every right");
                    }
                }
            });
            if (yes) {
                users.importCredentials(chosen);
            }
            print(listing, chosen.size(), found.size() - chosen.size());
        }
        return 0;
    }

    private UserDump read() throws IOException {
        UserDump dump = new UserDump();
        for (Path file : files) {
            if (file.toString().equals("-")) {
                dump.read("standard input", parent.in);
            } else if (!Files.isReadable(file) || Files.isDirectory(file)) {
                throw new CommandException(file + " is not a readable file");
            } else {
                try (InputStream in = new FileInputStream(file.toFile())) {
                    dump.read(file.toString(), in);
                }
            }
        }
        return dump;
    }

    private static boolean isSuperUser(AccessExplainer explainer, String name) {
        ExplainAccessRequest question = new ExplainAccessRequest(
                "User:" + name,
                List.of(),
                null,
                Operation.ALTER.code(),
                ResourceType.CLUSTER.code(),
                "kafka-cluster",
                false);
        try {
            return explainer.explain(question).reason().equals("SUPER_USER");
        } catch (ClientException e) {
            if (e.error() != ErrorCode.SECURITY_DISABLED) {
                throw e;
            }
            return false;
        }
    }

    private void print(Listing listing, int chosen, int kept) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(Json.of(Json.object("dryRun", !yes, "users", listing.rows())));
            return;
        }
        listing.print(out, false);
        String count = Amounts.count(chosen, "user");
        out.println(yes ? "Imported " + count + "." : "This would import " + count + ". To do it, add --yes.");
        if (kept > 0) {
            out.println("Unchanged: " + Amounts.count(kept, "existing user")
                    + ". To use Kafka's passwords, add --replace.");
        }
    }

    private void warn(String warning) {
        spec.commandLine().getErr().println("warning: " + Escapes.line(warning));
    }
}
