package io.flotilla.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.broker.component.ComponentProvider;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IcebergProviderTest {
    @Test
    void aBrokerWithoutACatalogLoadsNoLibrary() throws Exception {
        List<String> loaded = new ArrayList<>();
        URL[] module = {
            IcebergProvider.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (URLClassLoader loader = new URLClassLoader(module, getClass().getClassLoader()) {
            @Override
            public Class<?> loadClass(String name) throws ClassNotFoundException {
                loaded.add(name);
                return name.startsWith("io.flotilla.iceberg.") ? findClass(name) : super.loadClass(name);
            }
        }) {
            ComponentProvider provider = (ComponentProvider) loader.loadClass(IcebergProvider.class.getName())
                    .getConstructor()
                    .newInstance();

            assertThat(provider.enabledBy().name()).isEqualTo("iceberg.catalog.uri");
            assertThat(loaded)
                    .contains(ComponentProvider.class.getName())
                    .allMatch(name -> name.matches("(java|io\\.flotilla)\\..*"));
        }
    }
}
