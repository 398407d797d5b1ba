/**
 * {@code flotilla apply} and {@code export}: topics, ACLs and quotas as a file. They send only standard requests, so they work with Kafka
 * too. Only {@code YamlValue} touches the YAML library, so no other command loads it.
 */
@NullMarked
package io.flotilla.cli.apply;

import org.jspecify.annotations.NullMarked;
