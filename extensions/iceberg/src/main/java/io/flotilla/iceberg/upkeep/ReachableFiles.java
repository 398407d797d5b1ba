package io.flotilla.iceberg.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import net.jpountz.xxhash.XXHash64;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotParser;
import org.apache.iceberg.Table;
import org.apache.iceberg.io.CloseableIterable;

/**
 * The data files, delete files, manifests and manifest lists that snapshots name. It holds only a hash of each file's name or path, under 50 bytes per file; a
 * collision can only keep a file. Not thread-safe.
 */
final class ReachableFiles {
    private static final XXHash64 HASH = XXHashFactory.safeInstance().hash64();
    private static final Pattern S3_ALIAS = Pattern.compile("^s3[an]?:", Pattern.CASE_INSENSITIVE);

    private final Table table;
    private final LongObjectHashMap<Boolean> names = new LongObjectHashMap<>();
    private final UnaryOperator<String> identity;

    private ReachableFiles(Table table, UnaryOperator<String> identity) {
        this.table = table;
        this.identity = identity;
    }

    /** Ignores the directory, which a listing and a manifest may spell differently. Flotilla's own files have unique names. */
    static ReachableFiles byName(Table table) throws IOException {
        return of(table, location -> location.substring(location.lastIndexOf('/') + 1));
    }

    /** Tells equal names in different directories apart, as other writers need. */
    static ReachableFiles byPath(Table table) throws IOException {
        return of(table, ReachableFiles::path);
    }

    /** Gives the schemes of S3 one spelling. */
    static String path(String location) {
        return S3_ALIAS.matcher(location).replaceFirst("s3:");
    }

    /** Reads the manifests of all snapshots, and throws if one is missing. */
    private static ReachableFiles of(Table table, UnaryOperator<String> identity) throws IOException {
        ReachableFiles files = new ReachableFiles(table, identity);
        for (Snapshot snapshot : table.snapshots()) {
            files.add(snapshot, file -> {}, manifest -> {});
        }
        return files;
    }

    /** Adds a snapshot's files, and passes on the locations of new ones. It has read a manifest, or their list, before it passes it on. */
    void add(Snapshot snapshot, Consumer<String> newFiles, Consumer<String> newManifests) throws IOException {
        if (!addName(snapshot.manifestListLocation())) {
            return;
        }
        // A copy, because a snapshot keeps its list of manifests in memory.
        for (ManifestFile manifest :
                SnapshotParser.fromJson(SnapshotParser.toJson(snapshot)).allManifests(table.io())) {
            if (addName(manifest.path())) {
                addContent(manifest, newFiles);
                newManifests.accept(manifest.path());
            }
        }
        newManifests.accept(snapshot.manifestListLocation());
    }

    boolean contains(String location) {
        return names.containsKey(hash(location));
    }

    private void addContent(ManifestFile manifest, Consumer<String> newFiles) throws IOException {
        try (CloseableIterable<String> files = manifest.content() == ManifestContent.DATA
                ? ManifestFiles.readPaths(manifest, table.io(), table.specs())
                : CloseableIterable.transform(
                        ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs()), DeleteFile::location)) {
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

    private long hash(String location) {
        byte[] name = identity.apply(location).getBytes(UTF_8);
        return HASH.hash(name, 0, name.length, 0);
    }
}
