package io.flotilla.registry.state;

import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Finds versions by something that they have. Immutable. */
record Index<K extends Comparable<? super K>>(TreePMap<K, TreePSet<VersionKey>> entries) {
    static <K extends Comparable<? super K>> Index<K> empty() {
        return new Index<K>(TreePMap.<K, TreePSet<VersionKey>>empty());
    }

    TreePSet<VersionKey> get(K key) {
        TreePSet<VersionKey> versions = entries.get(key);
        return versions == null ? TreePSet.empty() : versions;
    }

    Index<K> with(K key, VersionKey version, boolean present) {
        TreePSet<VersionKey> versions = present ? get(key).plus(version) : get(key).minus(version);
        return new Index<>(versions.isEmpty() ? entries.minus(key) : entries.plus(key, versions));
    }
}
