package io.flotilla.itests.libraries;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads the constant pool of a class file (section 4.4 of the JVM specification). */
final class ConstantPool {
    private static final int COUNT_OFFSET = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;

    private ConstantPool() {}

    /** Returns the classes that the class extends, calls, casts to or catches, in the form {@code java/util/Map$Entry}. */
    static List<String> classes(byte[] classFile) {
        ByteBuffer bytes = ByteBuffer.wrap(classFile).position(COUNT_OFFSET);
        int[] offsets = new int[bytes.getChar()];
        List<Integer> nameIndexes = new ArrayList<>();
        int index = 1;
        while (index < offsets.length) {
            int tag = bytes.get();
            int offset = bytes.position();
            offsets[index] = offset;
            if (tag == CLASS) {
                nameIndexes.add((int) bytes.getChar(offset));
            }
            bytes.position(offset + (tag == UTF8 ? 2 + bytes.getChar(offset) : fixedSize(tag)));
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        return nameIndexes.stream()
                .map(name ->
                        new String(classFile, offsets[name] + 2, bytes.getChar(offsets[name]), StandardCharsets.UTF_8))
                .filter(name -> !name.startsWith("["))
                .toList();
    }

    private static int fixedSize(int tag) {
        return switch (tag) {
            case CLASS, 8, 16, 19, 20 -> 2;
            case 15 -> 3;
            case 3, 4, 9, 10, 11, 12, 17, 18 -> 4;
            case LONG, DOUBLE -> 8;
            default -> throw new IllegalArgumentException("unknown constant pool tag " + tag);
        };
    }
}
