package io.flotilla.log.fs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.FileDescriptor;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.nio.channels.FileChannel;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The system calls that the JDK lacks. They only save work, so each does nothing on another system or processor, and in a JVM without the
 * options of {@code bin/flotilla}. Thread-safe.
 */
@NullMarked
public final class Linux {
    private static final int POSIX_FADV_DONTNEED = 4;
    private static final int PRIO_PROCESS = 0;
    private static final int RUSAGE_THREAD = 1;
    private static final long RUSAGE_BYTES = 144;
    private static final long RU_INBLOCK_OFFSET = 88;

    private static final boolean IS_AVAILABLE = System.getProperty("os.name").equals("Linux")
            // These share the constants and layouts above.
            && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"))
            && Linux.class.getModule().isNativeAccessEnabled()
            && FileChannel.class.getModule().isOpen("sun.nio.ch", Linux.class.getModule());

    /** Linking takes tens of milliseconds, so it waits for the first call. */
    private static final class Calls {
        static final MethodHandle FADVISE = link("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
        static final MethodHandle GETRUSAGE = link("getrusage", JAVA_INT, ADDRESS);
        static final MethodHandle GETPRIORITY = link("getpriority", JAVA_INT, JAVA_INT);
        static final MethodHandle SETPRIORITY = link("setpriority", JAVA_INT, JAVA_INT, JAVA_INT);
        static final MethodHandle DESCRIPTOR = findDescriptor();

        /** Links a function of the C library that returns an int. */
        @SuppressWarnings("restricted")
        private static MethodHandle link(String name, MemoryLayout... arguments) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
        }

        /** The JDK has no public way to a channel's descriptor. Opening the path again could find another file. */
        private static MethodHandle findDescriptor() {
            try {
                Class<?> channel = Class.forName("sun.nio.ch.FileChannelImpl");
                MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(channel, MethodHandles.lookup());
                MethodHandle number =
                        lookup.unreflect(Class.forName("sun.nio.ch.IOUtil").getMethod("fdVal", FileDescriptor.class));
                return MethodHandles.filterReturnValue(lookup.findGetter(channel, "fd", FileDescriptor.class), number);
            } catch (ReflectiveOperationException e) {
                // A later JDK may differ. System calls refuse this descriptor, as they do a closed channel's.
                return MethodHandles.dropArguments(MethodHandles.constant(int.class, -1), 0, FileChannel.class);
            }
        }
    }

    @FunctionalInterface
    private interface Call {
        int invoke() throws Throwable;
    }

    private Linux() {}

    /** Drops the clean pages that lie wholly within a range of a file. No other thread may close the channel meanwhile. */
    static void evict(FileChannel file, long position, long count) {
        succeeds(() -> {
            int descriptor = (int) Calls.DESCRIPTOR.invoke(file);
            return (int) Calls.FADVISE.invokeExact(descriptor, position, count, POSIX_FADV_DONTNEED);
        });
    }

    /** How many blocks the calling thread has read from disks since it began; 0 if that is unknown. */
    static long blocksRead() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment usage = arena.allocate(RUSAGE_BYTES, Long.BYTES);
            succeeds(() -> (int) Calls.GETRUSAGE.invokeExact(RUSAGE_THREAD, usage));
            return usage.get(JAVA_LONG, RU_INBLOCK_OFFSET);
        }
    }

    /**
     * Adds to the nice value of a thread.
     *
     * @param thread the kernel's id, as in {@code /proc/self/task}
     * @return false if nothing changed
     */
    public static boolean lowerPriority(int thread, int increment) {
        return succeeds(() -> {
            int nice = (int) Calls.GETPRIORITY.invokeExact(PRIO_PROCESS, thread);
            return (int) Calls.SETPRIORITY.invokeExact(PRIO_PROCESS, thread, nice + increment);
        });
    }

    private static boolean succeeds(Call call) {
        try {
            return IS_AVAILABLE && call.invoke() == 0;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("A system call throws no checked exception", e);
        }
    }
}
