package io.flotilla.cli.options;

import io.flotilla.broker.config.SettingScope;
import io.flotilla.cli.output.Listing;
import io.flotilla.client.admin.Configs;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that change the settings of a topic or a group. */
@NullMarked
public final class SettingOptions {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description = "Set this; may be repeated. Durations and sizes may have units, such as 7d or 1GiB.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--delete-config", paramLabel = "NAME", description = "Reset this to its default; may be repeated.")
    private List<String> reset = new ArrayList<>();

    /** Lists settings with their effective values. */
    public static Listing listing(List<Configs.Setting> settings) {
        Listing listing = new Listing("name", "source", "value");
        settings.forEach(setting -> listing.row(setting.name(), setting.own() ? "own" : "default", setting.value()));
        return listing;
    }

    public Configs.Change change() {
        return new Configs.Change(new Usage(spec).plain(set), reset);
    }

    /** Reports the change once it is made. */
    public void print(SettingScope scope, PrintWriter out) {
        new Usage(spec).warnOfIgnored(scope, set.keySet());
        change().set().forEach((name, value) -> {
            if (scope.takesEffect(name)) {
                out.println("Set " + name + "=" + value);
            }
        });
        new Usage(spec).warnOfUnknown(scope, reset).forEach(name -> out.println("Reset " + name + " to its default"));
    }
}
