package io.flotilla.cli.local;

import io.flotilla.broker.config.ConfigException;
import io.flotilla.broker.config.read.PropertyFile;
import io.flotilla.broker.config.read.UnreadableFileException;
import io.flotilla.log.meta.MetaProperties;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Corrects the paths in a local cluster's files after its folder was moved or copied. The paths are absolute, because brokers and Kafka's
 * clients resolve relative ones in their working directory. A run that is interrupted can be repeated.
 */
@NullMarked
public final class Relocation {
    /**
     * In a broker's directory: the cluster's folder as the broker's properties name it, and on a second line that directory's inode,
     * which a move keeps and a copy does not. Releases up to 0.7.0 wrote none.
     */
    private static final String LOCATION = "cluster-location";

    private static final String STORE = "remote.storage.url";

    private final LocalBroker broker;
    private final Path dir;
    private final Path former;

    private Relocation(LocalBroker broker, Path former) {
        this.broker = broker;
        this.dir = broker.clusterDir();
        this.former = former;
    }

    /**
     * Makes the files in a cluster's folder name that folder. Changes nothing if they do.
     *
     * @throws LocalClusterException if the cluster would lose data or share it with another; no file is changed then
     */
    public static void follow(Path dir) throws IOException {
        LocalCluster cluster = LocalCluster.open(dir);
        List<Relocation> moves = new ArrayList<>();
        for (LocalBroker broker : cluster.brokers()) {
            formerFolder(broker).ifPresent(former -> moves.add(new Relocation(broker, former)));
        }
        for (Relocation move : moves) {
            move.check();
        }
        for (Relocation move : moves) {
            move.rewriteClientFiles();
            move.broker.write(move.changes());
            writeLocation(move.broker);
        }
    }

    /** Like {@link #follow}, if this is the properties file of a local cluster's broker. */
    public static void followBroker(Path properties) throws IOException {
        Path dir = properties.toAbsolutePath().resolveSibling("..");
        // In a folder of an earlier release, only the log shows that `cluster start` has run the broker.
        boolean mayHaveMoved = remembered(properties)
                .map(former -> !LocalBroker.isSameFile(former, dir))
                .orElseGet(() -> LocalCluster.open(dir).brokers().stream()
                        .anyMatch(broker ->
                                LocalBroker.isSameFile(broker.properties(), properties) && Files.exists(broker.log())));
        if (mayHaveMoved) {
            follow(dir);
        }
    }

    /** Records where a broker's cluster is, unless that is known. */
    static void remember(LocalBroker broker) throws IOException {
        if (!Files.exists(locationFile(broker.properties()))) {
            writeLocation(broker);
        }
    }

    private static void writeLocation(LocalBroker broker) throws IOException {
        Files.write(
                locationFile(broker.properties()), List.of(broker.clusterDir().toString(), inode(broker)));
    }

    /** Empty where the system has none. */
    private static String inode(LocalBroker broker) throws IOException {
        Path directory = broker.properties().resolveSibling("");
        return Objects.toString(
                Files.readAttributes(directory, BasicFileAttributes.class).fileKey(), "");
    }

    /** Returns the folder in which a broker last started; empty if that is unknown. */
    static Optional<Path> remembered(Path properties) {
        try {
            return Files.readAllLines(locationFile(properties)).stream()
                    .findFirst()
                    .map(Path::of)
                    .filter(Path::isAbsolute);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static Path locationFile(Path properties) {
        return properties.resolveSibling(LOCATION);
    }

    private static Optional<Path> formerFolder(LocalBroker broker) throws IOException {
        Stream<Path> named =
                logDirs(read(broker.properties())).stream().flatMap(logDir -> folderOf(logDir, broker).stream());
        return Stream.concat(named, remembered(broker.properties()).stream())
                .filter(former -> !LocalBroker.isSameFile(former, broker.clusterDir()))
                .findFirst();
    }

    /** Returns the cluster folder that a log directory was in. Empty for one that the user has put elsewhere. */
    private static Optional<Path> folderOf(Path logDir, LocalBroker broker) {
        for (Path folder = logDir.getParent(); folder != null; folder = folder.getParent()) {
            Path here = broker.clusterDir().resolve(folder.relativize(logDir));
            if (Files.exists(broker.propertiesIn(folder))) {
                return Optional.of(folder);
            }
            if (hasData(here) && !LocalBroker.isSameFile(here, logDir)) {
                if (!hasData(logDir)) {
                    return Optional.of(folder);
                }
                if (remembered(broker.properties()).isEmpty()) {
                    throw new LocalClusterException(
                            "broker " + broker.id() + " has data in both " + here + " and " + logDir + ", which "
                                    + broker.properties() + " names; rename the one that you do not want");
                }
            }
        }
        return Optional.empty();
    }

    private static boolean hasData(Path logDir) {
        return Files.exists(logDir.resolve(MetaProperties.FILE));
    }

    private void check() throws IOException {
        if (broker.process()
                .filter(process -> !process.equals(ProcessHandle.current()))
                .isPresent()) {
            throw new LocalClusterException("broker " + broker.id() + " runs with the paths of " + former
                    + "; stop the cluster first: flotilla cluster stop");
        }
        if (dir.toString().contains(",")) {
            throw new LocalClusterException(
                    "log.dirs cannot name " + dir + ", because of the comma; rename the folder");
        }
        Map<String, String> copy = read(broker.properties());
        copy.putAll(changes());
        if (!Files.exists(broker.propertiesIn(former))) {
            requireMoveOrOwnData(copy);
            return;
        }
        Map<String, String> original = read(broker.propertiesIn(former));
        for (Path logDir : logDirs(copy)) {
            if (logDirs(original).stream().anyMatch(other -> LocalBroker.isSameFile(other, logDir))) {
                throw shared("log.dirs");
            }
        }
        String store = copy.getOrDefault(STORE, "");
        if (!store.isEmpty() && store.equals(original.get(STORE))) {
            throw shared(STORE);
        }
    }

    /** The original of a copy may have been renamed, or be on another machine. */
    private void requireMoveOrOwnData(Map<String, String> properties) throws IOException {
        String store = properties.getOrDefault(STORE, "");
        boolean hasDataOutside = !(store.isEmpty() || store.startsWith("file://" + dir + "/"))
                || logDirs(properties).stream().anyMatch(logDir -> !logDir.startsWith(dir));
        Path location = locationFile(broker.properties());
        List<String> lines = Files.exists(location) ? Files.readAllLines(location) : List.of();
        boolean isMove = lines.contains(dir.toString()) || (!inode(broker).isEmpty() && lines.contains(inode(broker)));
        if (hasDataOutside && !isMove) {
            throw new LocalClusterException(dir + " may be a copy of " + former + ", and its log.dirs or " + STORE
                    + " lies outside the folder, so it could change the original's data. If no other folder uses that data, write "
                    + dir + " into " + location);
        }
    }

    private LocalClusterException shared(String property) {
        return new LocalClusterException(dir + " is a copy of " + former + ", and would change its data, because "
                + property + " leads to the same place in both; copy that data too, and name the copy in "
                + broker.properties());
    }

    /** The broker's properties that name the former folder, with their new values. */
    private Map<String, String> changes() throws IOException {
        // The longer path comes first, because one folder may be inside the other.
        List<Path> folders = dir.startsWith(former) ? List.of(dir, former) : List.of(former, dir);
        Pattern paths = Pattern.compile("(?<=^|[,\\s]|file:|file://)(?:%s|%s)(?=$|[/,])"
                .formatted(
                        Pattern.quote(folders.get(0).toString()),
                        Pattern.quote(folders.get(1).toString())));
        Map<String, String> changes = new LinkedHashMap<>();
        read(broker.properties()).forEach((name, value) -> {
            String moved = paths.matcher(value).replaceAll(Matcher.quoteReplacement(dir.toString()));
            if (!moved.equals(value)) {
                changes.put(name, moved);
            }
        });
        return changes;
    }

    /** The super user's file, and those of other users beside it, name the authority's certificate. */
    private void rewriteClientFiles() throws IOException {
        Path authority = dir.resolve(LocalSecurity.CA_FILE);
        if (!Files.exists(authority)) {
            return;
        }
        String old = former.resolve(LocalSecurity.CA_FILE).toString();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, "*.properties")) {
            for (Path file : files) {
                Map<String, String> changes = new LinkedHashMap<>();
                PropertyFile.readClient(file).values().stream()
                        .filter(entry -> entry.value().strip().equals(old))
                        .forEach(entry -> changes.put(entry.name(), authority.toString()));
                if (!changes.isEmpty()) {
                    PropertyFiles.rewrite(file, PropertyFiles.read(file), changes);
                }
            }
        }
    }

    /** Reads a broker's file unchecked, since a broker refuses one that names missing files. */
    private static Map<String, String> read(Path file) throws IOException {
        Map<String, String> properties = new LinkedHashMap<>();
        try {
            PropertyFile.read(file)
                    .forEach(entry -> properties.put(entry.name(), entry.value().strip()));
        } catch (UnreadableFileException e) {
            throw new ConfigException(List.of(String.valueOf(e.getMessage())));
        }
        return properties;
    }

    private static List<Path> logDirs(Map<String, String> properties) {
        String names = properties.getOrDefault("log.dirs", properties.getOrDefault("log.dir", ""));
        return Stream.of(names.split(",", -1))
                .filter(name -> !name.isBlank())
                .map(name -> Path.of(name.strip()).toAbsolutePath().normalize())
                .toList();
    }
}
