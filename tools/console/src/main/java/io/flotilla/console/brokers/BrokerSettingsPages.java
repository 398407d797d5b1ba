package io.flotilla.console.brokers;

import io.flotilla.broker.http.server.Response;
import io.flotilla.broker.security.acl.Operation;
import io.flotilla.client.admin.BrokerConfigs;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;

/** Shows a broker's settings, and shows and changes its log levels. */
public final class BrokerSettingsPages {
    private static final String ROOT = "root";

    private BrokerSettingsPages() {}

    /** The settings that match the search; those that somebody has set come first. The broker never sends a secret. */
    public record Settings(int broker, Part<List<BrokerConfigs.Setting>> settings) {}

    /** A logger with its effective level. */
    public record Logger(String name, String level) {}

    /**
     * A broker's loggers.
     *
     * @param shown those that match the search; without one, the root and those whose level differs from their parent's
     */
    public record Levels(List<String> names, List<Logger> shown) {}

    /** What the page of log levels shows. */
    public record Loggers(int broker, Part<Levels> levels) {}

    public static void addTo(Router router) {
        router.get("/brokers/{broker}/settings", BrokerSettingsPages::settings);
        router.get("/brokers/{broker}/loggers", BrokerSettingsPages::loggers);
        router.post("/brokers/{broker}/loggers", BrokerSettingsPages::setLevel);
    }

    /** Says where a value comes from. */
    public static String label(BrokerConfigs.Source source) {
        return switch (source) {
            case BROKER -> "set for this broker";
            case CLUSTER -> "set for the cluster";
            case FILE -> "set at startup";
            case DEFAULT -> "default";
        };
    }

    private static Response settings(Visit visit) {
        int id = BrokerPages.id(visit);
        Part<List<BrokerConfigs.Setting>> settings = visit.may()
                .loadWithCluster(
                        Operation.DESCRIBE_CONFIGS,
                        () -> new BrokerConfigs(visit.client())
                                .describe(id).stream()
                                        .filter(setting -> matches(visit, setting.name()))
                                        .sorted(Comparator.comparing(BrokerConfigs.Setting::source))
                                        .toList());
        return visit.page("brokers/settings", new Settings(id, settings));
    }

    private static Response loggers(Visit visit) {
        int id = BrokerPages.id(visit);
        Part<Levels> levels = visit.may()
                .loadWithCluster(
                        Operation.DESCRIBE_CONFIGS,
                        () -> levels(visit, new BrokerConfigs(visit.client()).logLevels(id)));
        return visit.page("brokers/loggers", new Loggers(id, levels));
    }

    private static Levels levels(Visit visit, SortedMap<String, String> all) {
        List<Logger> shown = all.entrySet().stream()
                .map(logger -> new Logger(logger.getKey(), logger.getValue()))
                .filter(logger -> visit.text("q").isBlank() ? standsOut(logger, all) : matches(visit, logger.name()))
                .sorted(Comparator.comparing(logger -> !logger.name().equals(ROOT)))
                .toList();
        return new Levels(List.copyOf(all.keySet()), shown);
    }

    private static boolean standsOut(Logger logger, Map<String, String> all) {
        String parent = logger.name();
        do {
            int dot = parent.lastIndexOf('.');
            parent = dot < 0 ? ROOT : parent.substring(0, dot);
        } while (!parent.equals(ROOT) && !all.containsKey(parent));
        return logger.name().equals(ROOT) || !logger.level().equals(all.get(parent));
    }

    private static boolean matches(Visit visit, String name) {
        return name.toLowerCase(Locale.ROOT).contains(visit.text("q").strip().toLowerCase(Locale.ROOT));
    }

    private static Response setLevel(Visit visit) {
        int id = BrokerPages.id(visit);
        String logger = visit.name("logger");
        String level = visit.text("level");
        boolean inherit = level.equals("parent");
        new BrokerConfigs(visit.client()).setLogLevel(id, logger, inherit ? null : level);
        return visit.done(
                Links.broker(id) + "/loggers",
                "Set " + logger + " to " + (inherit ? "the level of its parent" : level) + ".");
    }
}
