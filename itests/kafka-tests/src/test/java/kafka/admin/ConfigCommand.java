package kafka.admin;

import java.lang.reflect.Constructor;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.junit.platform.commons.support.ReflectionSupport;

/** Passes the call of {@code ClientTelemetryTest} on to the moved class, where it is not public. */
public final class ConfigCommand {
    /** The arguments of {@code kafka-configs}. Immutable. */
    public static final class ConfigCommandOptions {
        private final List<String> arguments;

        public ConfigCommandOptions(String[] arguments) {
            this.arguments = List.of(arguments);
        }
    }

    private ConfigCommand() {}

    /** Throws whatever Kafka's method throws, unwrapped. */
    public static void alterConfig(Admin admin, ConfigCommandOptions options) throws ReflectiveOperationException {
        Class<?> command = org.apache.kafka.tools.ConfigCommand.class;
        Class<?> optionsType = Class.forName(command.getName() + "$ConfigCommandOptions");
        Constructor<?> parser = optionsType.getDeclaredConstructor(String[].class);
        parser.setAccessible(true);
        Object parsed = parser.newInstance((Object) options.arguments.toArray(String[]::new));
        ReflectionSupport.invokeMethod(
                command.getDeclaredMethod("alterConfig", Admin.class, optionsType), null, admin, parsed);
    }
}
