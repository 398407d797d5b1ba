package io.flotilla.broker.config.read;

import io.flotilla.wire.frame.HostPort;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Readers of the values that are more than a number or a word. Each refuses with what is wrong and what is allowed. */
public final class Parsers {
    private Parsers() {}

    public static List<String> roles(String text) {
        List<String> roles = items(text);
        if (roles.equals(List.of("controller"))) {
            throw new IllegalArgumentException(
                    "there are no separate controllers: write broker,controller and give this node a"
                            + " listener for clients, or remove it and name three brokers in controller.quorum.voters");
        }
        if (!roles.contains("broker") || !List.of("broker", "controller").containsAll(roles)) {
            throw new IllegalArgumentException("'" + text + "' is not allowed; must be broker,controller or broker");
        }
        return roles;
    }

    public static String clusterId(String text) {
        if (!text.matches("\\p{Graph}{1,255}")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not allowed; must be 1 to 255 ASCII characters without spaces");
        }
        return text;
    }

    public static String directory(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("must not be empty; remove the line to leave it unset");
        }
        try {
            return Path.of(text).toString();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a file name in this process's locale; start the broker"
                            + " with a UTF-8 locale, such as LC_ALL=C.UTF-8",
                    e);
        }
    }

    public static SortedMap<Integer, HostPort> voters(String text) {
        SortedMap<Integer, HostPort> voters = new TreeMap<>();
        for (String item : items(text)) {
            int at = item.indexOf('@');
            if (at < 0) {
                throw new IllegalArgumentException("'" + item + "' must be id@host:port");
            }
            HostPort address = HostPort.parse(item.substring(at + 1));
            if (address.wildcard() || address.port() == 0) {
                throw new IllegalArgumentException("'" + item + "' must name a host and port others can connect to");
            }
            if (voters.containsValue(address)) {
                throw new IllegalArgumentException(address + " stands twice; every broker has an address of its own");
            }
            if (voters.put(nodeId(item.substring(0, at)), address) != null) {
                throw new IllegalArgumentException("'" + item + "': this id stands twice");
            }
        }
        return Collections.unmodifiableSortedMap(voters);
    }

    public static List<String> directories(String text) {
        List<String> directories = items(text);
        if (directories.contains("")) {
            throw new IllegalArgumentException("'" + text + "' has an empty directory name");
        }
        if (directories.stream().distinct().count() < directories.size()) {
            throw new IllegalArgumentException("'" + text + "' names a directory twice");
        }
        return directories.stream().map(Parsers::directory).toList();
    }

    private static int nodeId(String text) {
        try {
            int id = Integer.parseInt(text);
            if (id >= 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            // said below, as for a negative number
        }
        throw new IllegalArgumentException("'" + text + "' is not a node id; must be 0 or more");
    }

    public static List<String> items(String text) {
        return Arrays.stream(text.split(",", -1)).map(String::trim).toList();
    }
}
