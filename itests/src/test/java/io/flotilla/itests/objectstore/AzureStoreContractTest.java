package io.flotilla.itests.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.azure.AzureStores;
import io.flotilla.itests.harness.Azurite;
import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStore.Content;
import io.flotilla.log.remote.ObjectStore.Page;
import io.flotilla.log.remote.store.AzureProvider;
import io.flotilla.log.remote.store.StartProbe;
import io.flotilla.log.remote.store.StoreUrl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on Azurite, and what opening a store says about wrong settings. */
@Tag("full")
final class AzureStoreContractTest extends ObjectStoreContract {
    private static final Map<String, String> KEY = Map.of("AZURE_STORAGE_KEY", Azurite.KEY);

    /** Azure's largest page has 5,000. */
    private static final int MANY_KEYS = 5_100;

    private static Azurite server;

    @BeforeAll
    static void startServer() throws IOException {
        server = Azurite.start(TestDirectory.empty("azure-store"));
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    ObjectStore open(String name) throws IOException {
        return open(Azurite.CONTAINER, name + "/", KEY);
    }

    private static ObjectStore open(String container, String prefix, Map<String, String> environment)
            throws IOException {
        return new AzureStores(environment)
                .open(
                        new AzureProvider.Settings(
                                new StoreUrl.Container(Azurite.ACCOUNT, container, prefix), server.endpoint(), false),
                        StartProbe.NEW_STORE);
    }

    @Test
    void listsMoreKeysThanAzureSendsAtOnce() throws IOException {
        List<String> keys =
                IntStream.range(0, MANY_KEYS).mapToObj("p/%04d"::formatted).toList();
        // Azurite slows down as it fills, so the other tests keep their own server.
        try (Azurite own = Azurite.start(TestDirectory.empty("azure-many"));
                ObjectStore store = new AzureStores(KEY)
                        .open(
                                new AzureProvider.Settings(
                                        new StoreUrl.Container(Azurite.ACCOUNT, Azurite.CONTAINER, ""),
                                        own.endpoint(),
                                        false),
                                StartProbe.NEW_STORE)) {
            for (String key : keys) {
                store.put(key, Content.of(new byte[0]));
            }
            List<String> listed = new ArrayList<>();
            Page page;
            do {
                page = store.list("", listed.isEmpty() ? "" : listed.get(listed.size() - 1));
                page.objects().forEach(object -> listed.add(object.key()));
            } while (page.hasMore());

            assertThat(listed).isEqualTo(keys);
            assertThat(store.list("p/", "p/5049~").objects().get(0).key()).isEqualTo("p/5050");
        }
    }

    @Test
    void aWrongContainerOrWrongCredentialsAreNamed() {
        assertThatThrownBy(() -> open("typo", "", KEY)).hasMessageContaining("container typo does not exist");
        assertThatThrownBy(() -> open(Azurite.CONTAINER, "", Map.of("AZURE_STORAGE_KEY", "dHlwbw==")))
                .hasMessageContaining("the key in AZURE_STORAGE_KEY");
        assertThatThrownBy(() -> open(Azurite.CONTAINER, "", Map.of("AZURE_STORAGE_SAS_TOKEN", server.sas("r"))))
                .hasMessageContaining("must read, write, delete and list");
    }

    @Test
    void aSasWithTheManualsPermissionsSuffices() throws IOException {
        try (ObjectStore store =
                open(Azurite.CONTAINER, "sas/", Map.of("AZURE_STORAGE_SAS_TOKEN", server.sas("rwdl")))) {
            store.put("a", Content.of(new byte[] {7}));
            store.put("b", Content.of(new byte[2]));
            assertThat(store.get("a", 0, 1).get()).isEqualTo((byte) 7);
            store.delete(List.of("a"));
            assertThat(store.list("", "").objects()).containsExactly(new ObjectStore.Listed("b", 2));
        }
    }
}
