package io.flotilla.itests.objectstore;

import io.flotilla.itests.harness.TestDirectory;
import io.flotilla.log.fs.JdkFileSystem;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.store.FileObjectStore;
import java.io.IOException;
import java.util.UUID;

/** The contract, in a real directory. */
final class FileStoreContractTest extends ObjectStoreContract {
    @Override
    ObjectStore open(String name) throws IOException {
        return FileObjectStore.open(
                new JdkFileSystem(), TestDirectory.empty("file-store"), UUID::randomUUID, System::currentTimeMillis);
    }
}
