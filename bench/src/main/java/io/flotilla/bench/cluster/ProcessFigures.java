package io.flotilla.bench.cluster;

import io.flotilla.cli.options.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** What Linux says of a process in {@code /proc}. */
public final class ProcessFigures {
    /** Of {@code /proc/PID/stat}: 100 a second on every Linux that counts. */
    private static final double TICKS_PER_SECOND = 100;

    private static final int USER_TIME = 11;
    private static final int SYSTEM_TIME = 12;
    /** The same of children that have ended comes so many fields later. */
    private static final int ENDED_CHILDREN = 2;

    /** In the first line of {@code /proc/stat}. */
    private static final int STEAL_TIME = 8;

    private static final int MACHINE_USER_TIME = 1;
    private static final int MACHINE_NICE_TIME = 2;

    private ProcessFigures() {}

    /** CPU seconds it has taken so far, in user and system mode; 0 when it has ended. */
    public static double cpuSeconds(long pid) {
        String stat = read(pid, "stat");
        return stat.isEmpty() ? 0 : cpuSecondsOf(stat);
    }

    /** @param stat as {@code proc(5)} has it; the second field, in parentheses, may hold anything */
    static double cpuSecondsOf(String stat) {
        return cpuSeconds(stat, 0);
    }

    /** CPU seconds that children of this process took which have ended. */
    static double endedChildrenCpuSeconds() {
        return cpuSeconds(read(ProcessHandle.current().pid(), "stat"), ENDED_CHILDREN);
    }

    private static double cpuSeconds(String stat, int whose) {
        String[] fields = fields(stat);
        return (Long.parseLong(fields[USER_TIME + whose]) + Long.parseLong(fields[SYSTEM_TIME + whose]))
                / TICKS_PER_SECOND;
    }

    private static String[] fields(String stat) {
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    }

    /** Memory in RAM, in MiB; 0 when it has ended. */
    static double residentMb(long pid) {
        return residentMbOf(read(pid, "status"));
    }

    static double residentMbOf(String status) {
        return number(status, "VmRSS:") / 1024.0;
    }

    /** Bytes that it has given the file system to write to the disk, whole pages counted; 0 when it has ended. */
    public static long writtenBytes(long pid) {
        return number(read(pid, "io"), "write_bytes:");
    }

    /** Bytes that the disk was asked for on its behalf, with what the system read ahead; 0 when it has ended. */
    static long readBytes(long pid) {
        return number(read(pid, "io"), "read_bytes:");
    }

    /** Bytes that its read calls have returned, also from the page cache and sockets; 0 when it has ended. */
    public static long bytesFromReadCalls(long pid) {
        return number(read(pid, "io"), "rchar:");
    }

    /** How often its threads have gone to sleep and were woken since they began; threads that have ended do not count. */
    static long wakeUps(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.mapToLong(thread -> number(read(thread.resolve("status")), "voluntary_ctxt_switches:"))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }

    /** CPU seconds that the JIT compiler threads of a JVM have taken; threads that have ended do not count. */
    public static double compilerSeconds(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.map(thread -> read(thread.resolve("stat")))
                    .filter(stat -> stat.contains(" CompilerThre"))
                    .mapToDouble(ProcessFigures::cpuSecondsOf)
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Its open file descriptors, sockets included. */
    public static long openFiles(long pid) throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(pid), "fd"))) {
            return descriptors.count();
        }
    }

    /** Memory of the machine, in MiB. */
    public static long memoryMb() {
        return number(read(Path.of("/proc/meminfo")), "MemTotal:") / 1024;
    }

    /** Memory that not even the page cache uses, in MiB. */
    static long freeMemoryMb() {
        return number(read(Path.of("/proc/meminfo")), "MemFree:") / 1024;
    }

    /** Seconds that all of this virtual machine's cores together have waited for their host. */
    public static double stolenSeconds() {
        return Long.parseLong(read(Path.of("/proc/stat")).split("\\s+")[STEAL_TIME]) / TICKS_PER_SECOND;
    }

    /** CPU seconds in user mode of all processes but these. Kernel threads, which also work for these, have none. */
    public static double othersUserSeconds(List<Long> pids) {
        String[] machine = read(Path.of("/proc/stat")).split("\\s+");
        long ticks = Long.parseLong(machine[MACHINE_USER_TIME]) + Long.parseLong(machine[MACHINE_NICE_TIME]);
        for (long pid : pids) {
            String stat = read(pid, "stat");
            ticks -= stat.isEmpty() ? 0 : Long.parseLong(fields(stat)[USER_TIME]);
        }
        return ticks / TICKS_PER_SECOND;
    }

    /** Counts also the cores that this process may not use. */
    public static long machineCores() {
        return read(Path.of("/proc/stat"))
                .lines()
                .filter(line -> line.matches("cpu\\d.*"))
                .count();
    }

    /** The {@code schedstat} files of its threads whose names start so; none if the kernel lacks them. */
    public static List<Path> schedulerFiles(long pid, String prefix) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return threads.filter(thread -> read(thread.resolve("comm")).startsWith(prefix))
                    .map(thread -> thread.resolve("schedstat"))
                    .filter(Files::exists)
                    .toList();
        }
    }

    /** The number in the line that begins so, or 0. */
    static long number(String lines, String name) {
        return lines.lines()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElse(0);
    }

    private static String read(long pid, String file) {
        return read(Path.of("/proc", Long.toString(pid), file));
    }

    private static String read(Path path) {
        try {
            return Files.readString(path);
        } catch (NoSuchFileException e) {
            if (!Files.isDirectory(Path.of("/proc/self"))) {
                throw new CommandException(
                        "there is no /proc here; benchmarks take the brokers' CPU and memory from it,"
                                + " so run them on Linux");
            }
            return "";
        } catch (IOException e) {
            // A process that ends while its file is being read.
            return "";
        }
    }
}
