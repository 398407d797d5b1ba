package io.flotilla.broker.objectstore.generation;

import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Saves and reads the small objects that describe one partition's copy. Blocks; thread-safe. Reads throw {@link ObjectStoreException},
 * or {@link io.flotilla.log.remote.format.CorruptObjectException} for what fails its check.
 */
public final class Generations {
    private final Folders folders;
    private final Origin origin;

    public Generations(ObjectStore store, Origin origin) {
        this.folders = new Folders(store);
        this.origin = origin;
    }

    /** The prefix under which {@link #save} writes. */
    public static String folder(Origin origin) {
        return folder(origin, "generations");
    }

    /** Saves a generation under a revision whose position rises with each attempt of one term. */
    public void save(SavedGeneration saved, Revision revision) throws ObjectStoreException {
        folders.save(folder(origin), revision, saved::write);
    }

    /** Empty until a leader has begun to copy the partition. */
    public Optional<SavedGeneration> newest() throws IOException {
        return folders.newestList(
                folder(origin), (body, older) -> SavedGeneration.read(body).after(older));
    }

    /** Where brokers before format version 8 kept a generation with records that the log had lost. */
    private static String supersededFolder(Origin origin) {
        return folder(origin, "superseded");
    }

    /** The last generation under {@link #supersededFolder}. */
    public Optional<SavedGeneration> superseded() throws IOException {
        return folders.newest(supersededFolder(origin), SavedGeneration::read);
    }

    /** The keys of the objects with records, in order, whether a generation names them or not. */
    public List<String> objectKeys() throws ObjectStoreException {
        return folders.listAll(origin.copyPrefix()).stream()
                .map(ObjectStore.Listed::key)
                .toList();
    }

    void saveBase(SavedGeneration base) throws ObjectStoreException {
        folders.save(folder(origin, "base-generation"), Revision.ONLY, base::write);
    }

    /** The generation from which the replicas of a restored partition create their logs. Its objects are the source's. */
    public Optional<SavedGeneration> base() throws IOException {
        return folders.newest(folder(origin, "base-generation"), SavedGeneration::read);
    }

    /** Notes what the restore found missing, if anything, in lines for an operator. */
    void saveMissing(List<String> losses) throws ObjectStoreException {
        if (!losses.isEmpty()) {
            saveLines(folder(origin, "missing"), losses);
        }
    }

    List<String> missing() throws IOException {
        return lines(folder(origin, "missing"));
    }

    /**
     * Announces what a replica has downloaded, and returns whether it may use that. Each replica writes before its last listing, so of two
     * with different gaps, at least one sees the other.
     *
     * @param gaps a hash of the corrupt ranges; zero without any
     * @param losses name them for an operator
     */
    boolean agreeOn(UUID gaps, List<String> losses) throws ObjectStoreException {
        String own = folder(origin, "downloads") + gaps + "/";
        if (!isOnlyDownload(own)) {
            return false;
        }
        saveLines(own, losses);
        return isOnlyDownload(own);
    }

    private boolean isOnlyDownload(String own) throws ObjectStoreException {
        return folders.listAll(folder(origin, "downloads")).stream()
                .allMatch(object -> object.key().startsWith(own));
    }

    /** The losses that replicas have {@linkplain #agreeOn announced}. */
    List<String> corrupt() throws IOException {
        return lines(folder(origin, "downloads"));
    }

    private void saveLines(String folder, List<String> lines) throws ObjectStoreException {
        folders.save(
                folder, Revision.ONLY, out -> out.writeCharSequence(String.join("\n", lines), StandardCharsets.UTF_8));
    }

    private List<String> lines(String folder) throws IOException {
        return folders.newest(
                        folder,
                        in -> in.toString(StandardCharsets.UTF_8).lines().toList())
                .orElse(List.of());
    }

    private static String folder(Origin origin, String kind) {
        return Origin.topicPrefix(origin.clusterId(), origin.topicId()) + kind + "/" + origin.partition() + "/";
    }
}
