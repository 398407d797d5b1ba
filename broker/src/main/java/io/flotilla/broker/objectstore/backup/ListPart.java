package io.flotilla.broker.objectstore.backup;

import io.flotilla.log.remote.ManifestCodec;
import io.flotilla.log.remote.RemoteObject;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Consecutive objects of a saved list that lie in an immutable object of their own, a <em>part</em>.
 *
 * @param name the last piece of the part's key; it begins with the revision that wrote the part
 * @param size of the part, in bytes
 * @param skip so many objects at the part's start have left the list
 * @param count so many follow them in the list
 */
record ListPart(String name, int size, int skip, int count) {
    /** The prefix of the parts of a folder's revisions. */
    static String folder(String listFolder) {
        return listFolder.substring(0, listFolder.length() - 1) + ".parts/";
    }

    void write(ByteBuf out) {
        out.writeByte(name.length()).writeCharSequence(name, StandardCharsets.US_ASCII);
        out.writeInt(size).writeInt(skip).writeInt(count);
    }

    static ListPart read(ByteBuf in) {
        String name = in.readCharSequence(in.readUnsignedByte(), StandardCharsets.US_ASCII)
                .toString();
        return new ListPart(name, in.readInt(), in.readInt(), in.readInt());
    }

    /** Returns the listed objects, given the part's body. */
    List<RemoteObject> objects(ByteBuf body) {
        return ManifestCodec.readObjects(body).subList(skip, skip + count);
    }
}
