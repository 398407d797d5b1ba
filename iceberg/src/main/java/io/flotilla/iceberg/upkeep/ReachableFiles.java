package io.flotilla.iceberg.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.util.function.Consumer;
import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;

/**
 * The data files, manifests and manifest lists that snapshots name. It holds only a hash of each file's name, under 50 bytes per file; a
 * collision can only keep a file. Not thread-safe.
 */
final class ReachableFiles {
    private static final XXHash64 HASH = XXHashFactory.safeInstance().hash64();

    private final Table table;
    private final LongObjectHashMap<Boolean> names = new LongObjectHashMap<>();

    private ReachableFiles(Table table) {
        this.table = table;
    }

    /** Reads the manifests of all snapshots, and throws if one is missing. */
    static ReachableFiles of(Table table) throws IOException {
        ReachableFiles files = new ReachableFiles(table);
        for (Snapshot snapshot : table.snapshots()) {
            files.add(snapshot, file -> {}, manifest -> {});
        }
        return files;
    }

    /** Adds a snapshot's files, and passes on the locations of new ones. It has read a manifest, or their list, before it passes it on. */
    void add(Snapshot snapshot, Consumer<String> newDataFiles, Consumer<String> newManifests) throws IOException {
        if (!addName(snapshot.manifestListLocation())) {
            return;
        }
        // A copy, because a snapshot keeps its list of manifests in memory.
        for (ManifestFile manifest :
                SnapshotParser.fromJson(SnapshotParser.toJson(snapshot)).allManifests(table.io())) {
            if (addName(manifest.path())) {
                if (manifest.content() == ManifestContent.DATA) {
                    addDataFiles(manifest, newDataFiles);
                }
                newManifests.accept(manifest.path());
            }
        }
        newManifests.accept(snapshot.manifestListLocation());
    }

    boolean contains(String location) {
        return names.containsKey(hash(location));
    }

    private void addDataFiles(ManifestFile manifest, Consumer<String> newFiles) throws IOException {
        try (CloseableIterable<String> files = ManifestFiles.readPaths(manifest, table.io(), table.specs())) {
            for (String file : files) {
                if (addName(file)) {
                    newFiles.accept(file);
                }
            }
        }
    }

    private boolean addName(String location) {
        return names.put(hash(location), Boolean.TRUE) == null;
    }

    /** Ignores the directory, which a listing and a manifest may spell differently, as with {@code s3:} and {@code s3a:}. */
    private static long hash(String location) {
        byte[] name = location.substring(location.lastIndexOf('/') + 1).getBytes(UTF_8);
        return HASH.hash(name, 0, name.length, 0);
    }
}
