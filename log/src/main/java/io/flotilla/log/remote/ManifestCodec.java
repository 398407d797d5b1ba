package io.flotilla.log.remote;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts manifests and their changes to bytes and back. {@code docs/internals/tiered-formats.md} has the layouts. */
public final class ManifestCodec {
    private static final byte VERSION = 0;
    private static final byte UPLOADED = 0;
    private static final byte LOCAL_START = 1;
    private static final byte DELETED = 2;
    private static final byte CLEARED = 3;
    private static final byte MERGED = 4;

    private ManifestCodec() {}

    /** The value of a change's Raft entry, on the heap. */
    public static ByteBuf encode(ManifestChange change) {
        ByteBuf out = Unpooled.buffer().writeByte(VERSION);
        if (change instanceof ManifestChange.Uploaded uploaded) {
            out.writeByte(UPLOADED).writeLong(uploaded.logStartOffset());
            writeObjects(out, List.of(uploaded.object()));
            writeEpochs(out, uploaded.epochs());
        } else if (change instanceof ManifestChange.LocalStart start) {
            out.writeByte(LOCAL_START).writeLong(start.offset());
        } else if (change instanceof ManifestChange.Deleted deleted) {
            out.writeByte(DELETED).writeLong(deleted.offset());
        } else if (change instanceof ManifestChange.Cleared cleared) {
            out.writeByte(CLEARED).writeLong(cleared.logStartOffset());
        } else if (change instanceof ManifestChange.Merged merged) {
            out.writeByte(MERGED).writeLong(merged.object().baseOffset());
            writeObjects(out, List.of(merged.object()));
        }
        return out;
    }

    /**
     * Reads what {@link #encode} wrote, without moving the buffer's reader index.
     *
     * @throws IllegalArgumentException if it is anything else
     */
    public static ManifestChange decode(ByteBuf value) {
        ByteBuf in = value.duplicate();
        try {
            checkVersion(in);
            byte kind = in.readByte();
            long offset = in.readLong();
            return switch (kind) {
                case UPLOADED -> new ManifestChange.Uploaded(readObjects(in).get(0), readEpochs(in), offset);
                case LOCAL_START -> new ManifestChange.LocalStart(offset);
                case DELETED -> new ManifestChange.Deleted(offset);
                case CLEARED -> new ManifestChange.Cleared(offset);
                case MERGED -> new ManifestChange.Merged(readObjects(in).get(0));
                default -> throw new IllegalArgumentException("unknown kind of manifest change: " + kind);
            };
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("truncated manifest change", e);
        }
    }

    /** Appends a whole manifest. */
    public static void write(ByteBuf out, Manifest manifest) {
        out.writeByte(VERSION).writeLong(manifest.index()).writeInt(manifest.term());
        writeObjects(out, manifest.objects());
        writeEpochs(out, manifest.epochs());
        out.writeLong(manifest.endOffset()).writeLong(manifest.localStartOffset());
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @throws IllegalArgumentException if it is anything else
     */
    public static Manifest read(ByteBuf in) {
        try {
            checkVersion(in);
            return new Manifest(
                    in.readLong(), in.readInt(), readObjects(in), readEpochs(in), in.readLong(), in.readLong());
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("truncated manifest", e);
        }
    }

    private static void checkVersion(ByteBuf in) {
        byte version = in.readByte();
        if (version != VERSION) {
            throw new IllegalArgumentException("unknown manifest version " + version);
        }
    }

    public static void writeObjects(ByteBuf out, List<RemoteObject> objects) {
        out.writeInt(objects.size());
        Origin previous = null;
        for (RemoteObject object : objects) {
            writeOrigin(out, object.origin(), previous);
            previous = object.origin();
            out.writeLong(object.baseOffset()).writeLong(object.endOffset());
            out.writeInt(object.term()).writeLong(object.nonce());
            out.writeLong(object.size()).writeInt(object.indexBytes());
            out.writeLong(object.maxTimestamp()).writeLong(object.uploadedMs());
        }
    }

    public static List<RemoteObject> readObjects(ByteBuf in) {
        List<RemoteObject> objects = new ArrayList<>();
        Origin origin = null;
        for (int left = in.readInt(); left > 0; left--) {
            origin = readOrigin(in, origin);
            objects.add(new RemoteObject(
                    origin,
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    in.readLong()));
        }
        return objects;
    }

    private static void writeOrigin(ByteBuf out, Origin origin, @Nullable Origin previous) {
        boolean isNew = !origin.equals(previous);
        out.writeBoolean(isNew);
        if (isNew) {
            byte[] cluster = origin.clusterId().getBytes(StandardCharsets.UTF_8);
            out.writeShort(cluster.length).writeBytes(cluster);
            out.writeLong(origin.topicId().getMostSignificantBits());
            out.writeLong(origin.topicId().getLeastSignificantBits());
            out.writeInt(origin.partition());
        }
    }

    private static Origin readOrigin(ByteBuf in, @Nullable Origin previous) {
        if (in.readBoolean()) {
            String cluster = in.readSlice(in.readUnsignedShort()).toString(StandardCharsets.UTF_8);
            return new Origin(cluster, new UUID(in.readLong(), in.readLong()), in.readInt());
        }
        if (previous == null) {
            throw new IllegalArgumentException("the first object has no origin");
        }
        return previous;
    }

    public static void writeEpochs(ByteBuf out, List<EpochStart> epochs) {
        out.writeInt(epochs.size());
        epochs.forEach(start -> out.writeInt(start.epoch()).writeLong(start.offset()));
    }

    public static List<EpochStart> readEpochs(ByteBuf in) {
        List<EpochStart> epochs = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            epochs.add(new EpochStart(in.readInt(), in.readLong()));
        }
        return epochs;
    }
}
