package io.flotilla.broker.config.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.broker.config.properties.BrokerProperties;
import io.flotilla.broker.config.properties.GroupKeys;
import io.flotilla.broker.config.properties.MirrorLinkProperties;
import io.flotilla.broker.config.properties.TopicProperties;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SectionTest {
    private static final String CONFIG = "io.flotilla.broker.config.";
    private static final Path SOURCES = Path.of("src/main/java");

    @Test
    void aDeclarationJoinsItsSectionInOrder() {
        Section section = new Section();
        section.text("b").doc("B.");
        Property.bool("elsewhere").doc("In no section.");
        Property.bool("a").in(section).doc("A.");

        assertThat(section.names()).containsExactly("b", "a");
    }

    @Test
    void aSectionThatWasReadRefusesALateDeclaration() {
        Section section = new Section();
        assertThat(section.properties()).isEmpty();

        assertThatThrownBy(() -> section.text("late").doc("Late.")).hasMessageContaining("late is declared after");
    }

    @Test
    void everyDeclaredPropertyIsInATable() throws Exception {
        List<Property<?>> known = new ArrayList<>(BrokerProperties.all().values());
        known.addAll(MirrorLinkProperties.OF_A_LINK);
        TopicProperties.all().values().forEach(setting -> known.add(setting.property()));
        for (String name : declaringClasses()) {
            for (Field field : Class.forName(name).getDeclaredFields()) {
                if (field.getType() == Property.class && Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    assertThat(field.get(null)).as("%s", field).isIn(known);
                }
            }
        }
    }

    @Test
    @Tag("ci")
    void theTablesAreTheSameWhicheverClassLoadsFirst() throws Exception {
        for (String first : declaringClasses()) {
            try (FreshConfig loader = new FreshConfig()) {
                Class.forName(first, true, loader);
                Supplier<?> tables = (Supplier<?>) loader.loadClass(Tables.class.getName())
                        .getConstructor()
                        .newInstance();

                assertThat(tables.get()).as(first).isEqualTo(new Tables().get());
            }
        }
    }

    private static List<String> declaringClasses() throws IOException {
        List<String> names = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES.resolve(CONFIG.replace('.', '/')))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file)
                        .matches("(?s).*static final (Section|TopicProperty<|Property<|GroupKey<).*")) {
                    names.add(SOURCES.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace('/', '.'));
                }
            }
        }
        assertThat(names).contains(BrokerProperties.class.getName(), GroupKeys.class.getName());
        return names;
    }

    /** The names in every table, in their order. */
    public static final class Tables implements Supplier<String> {
        @Override
        public String get() {
            return List.of(
                            BrokerProperties.headings(),
                            MirrorLinkProperties.OF_A_LINK,
                            TopicProperties.all().keySet(),
                            GroupKeys.all().keySet())
                    .toString();
        }
    }

    /** Loads its own copy of the configuration's classes, so their initializers run again. */
    private static final class FreshConfig extends URLClassLoader {
        FreshConfig() {
            super(new URL[] {location(Section.class), location(Tables.class)}, SectionTest.class.getClassLoader());
        }

        private static URL location(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(CONFIG)) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }
}
