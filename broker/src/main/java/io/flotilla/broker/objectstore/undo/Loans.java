package io.flotilla.broker.objectstore.undo;

import io.flotilla.broker.metadata.MetadataImage;
import io.flotilla.broker.objectstore.backup.Folders;
import io.flotilla.broker.objectstore.backup.Revision;
import io.flotilla.broker.objectstore.generation.RestorePoint;
import io.flotilla.broker.objectstore.generation.RestorePoints;
import io.flotilla.broker.objectstore.generation.SupersededHistory;
import io.flotilla.log.meta.Ids;
import io.flotilla.log.remote.ObjectStore;
import io.flotilla.log.remote.ObjectStoreException;
import io.flotilla.log.remote.Origin;
import io.flotilla.log.remote.RemoteObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tracks which restored topics read the objects of another topic of this cluster. A loan lies under the owner's prefix and names only
 * the borrower. The borrower's own backup tells which objects it still needs. Blocks; thread-safe.
 *
 * @param nowMs in milliseconds since the epoch
 */
public record Loans(ObjectStore store, MetadataImage image, long nowMs) {
    /** A loan precedes its borrower. If the metadata lacks that topic after this time, the restore was abandoned. */
    private static final long PENDING_MS = TimeUnit.DAYS.toMillis(1);

    private static final Pattern KEY = Pattern.compile(".*/loans/(\\d{1,9})/([\\w-]{22})/\\d+-0*(\\d{1,18})");

    /** A loan's object is empty: its key holds all of this. */
    record Loan(int partition, UUID borrower, long sinceMs) {
        static Optional<Loan> parse(String key) {
            return Optional.of(KEY.matcher(key))
                    .filter(Matcher::matches)
                    .map(parts -> new Loan(
                            Integer.parseInt(parts.group(1)),
                            Ids.parse(parts.group(2)),
                            Long.parseLong(parts.group(3))));
        }
    }

    /** Protects the objects from their owners' sweeps. Another cluster's objects get no protection. */
    public void borrow(Origin borrower, Stream<RemoteObject> objects) throws ObjectStoreException {
        for (Origin owner : objects.map(RemoteObject::origin).distinct().toList()) {
            boolean isOwn = image.topic(owner.topicId()) != null || image.isDeleted(owner.topicId());
            if (isOwn) {
                new Folders(store)
                        .save(folder(owner) + Ids.format(borrower.topicId()) + "/", new Revision(0, nowMs), out -> {});
            }
        }
    }

    /** Lets an undeleted partition take over the undo list of the deleted one, and protects all that it reads. */
    public void inherit(Origin deleted, Origin heir, RestorePoint base) throws IOException {
        UndoList list = UndoList.read(store, deleted).retain(range -> range.endOffset() <= base.endOffset());
        if (!list.ranges().isEmpty()) {
            list.save(store, heir, Revision.ONLY);
        }
        borrow(heir, Stream.concat(base.objects().stream(), list.objects()));
    }

    /** The keys of a partition's objects that borrowers need, and of those loans. The caller may change the set. */
    public Set<String> lentKeys(Origin owner) throws IOException {
        return lentKeys(owner.topicId(), folder(owner));
    }

    /** The same for all partitions of a topic. */
    public Set<String> lentKeys(UUID owner) throws IOException {
        return lentKeys(owner, folder(owner));
    }

    private Set<String> lentKeys(UUID owner, String folder) throws IOException {
        String prefix = Origin.topicPrefix(image.clusterId(), owner);
        Set<String> lent = new HashSet<>();
        for (ObjectStore.Listed listed : new Folders(store).listAll(folder)) {
            Loan loan = Loan.parse(listed.key()).orElse(null);
            if (loan != null && isOpen(loan.borrower(), loan.sinceMs())) {
                Origin borrower = new Origin(image.clusterId(), loan.borrower(), loan.partition());
                List<String> needed = neededKeys(borrower)
                        .filter(key -> key.startsWith(prefix))
                        .toList();
                if (!needed.isEmpty()) {
                    lent.addAll(needed);
                    lent.add(listed.key());
                }
            }
        }
        return lent;
    }

    private boolean isOpen(UUID borrower, long sinceMs) {
        if (image.isKept(borrower)) {
            // An heir has its own loans.
            return image.heirOf(borrower) == null;
        }
        return image.topic(borrower) != null || nowMs - sinceMs < PENDING_MS;
    }

    /** Objects enter the undo list before they leave the backup, so this reads the backup first. */
    private Stream<String> neededKeys(Origin borrower) throws IOException {
        RestorePoints points = new RestorePoints(store);
        RestorePoint saved = points.saved(borrower);
        RestorePoint point =
                saved.problems().isEmpty() ? saved : points.base(borrower).orElse(saved);
        return Stream.of(
                        point.objects().stream().map(point::key),
                        UndoList.read(store, borrower).keys(),
                        SupersededHistory.allKeys(store, borrower).stream())
                .flatMap(keys -> keys);
    }

    private String folder(Origin owner) {
        return folder(owner.topicId()) + owner.partition() + "/";
    }

    private String folder(UUID owner) {
        return Origin.topicPrefix(image.clusterId(), owner) + "loans/";
    }
}
