package io.flotilla.client.records;

/**
 * Which partition a record goes to, by the hash of its key; without a key, one partition after the other, a new one with each batch.
 */
public final class Partitioner {
    private static final int SEED = 0x9747b28c;
    private static final int MULTIPLIER = 0x5bd1e995;
    private static final int SHIFT = 24;

    private final int partitions;
    private final Partitioning partitioning;
    private int next;

    /** @param first where batches without keys begin, any number */
    public Partitioner(Partitioning partitioning, int partitions, int first) {
        this.partitioning = partitioning;
        this.partitions = partitions;
        this.next = Math.floorMod(first, partitions);
    }

    /** The partition for a key, which may be null. */
    public int partition(byte[] key) {
        long hash = partitioning.hash(key);
        return hash < 0 ? next : (int) (hash % partitions);
    }

    /** Records without a key go to another partition from now on. */
    void nextBatch() {
        next = (next + 1) % partitions;
    }

    /** MurmurHash2 of 32 bits (Austin Appleby), with the seed that Kafka uses. */
    public static int murmur2(byte[] data) {
        int hash = SEED ^ data.length;
        int whole = data.length & ~3;
        for (int i = 0; i < whole; i += 4) {
            int word = (data[i] & 0xff)
                    | (data[i + 1] & 0xff) << 8
                    | (data[i + 2] & 0xff) << 16
                    | (data[i + 3] & 0xff) << 24;
            word *= MULTIPLIER;
            word ^= word >>> SHIFT;
            word *= MULTIPLIER;
            hash = hash * MULTIPLIER ^ word;
        }
        if (whole < data.length) {
            for (int i = data.length - 1; i >= whole; i--) {
                hash ^= (data[i] & 0xff) << 8 * (i - whole);
            }
            hash *= MULTIPLIER;
        }
        hash ^= hash >>> 13;
        hash *= MULTIPLIER;
        return hash ^ hash >>> 15;
    }
}
