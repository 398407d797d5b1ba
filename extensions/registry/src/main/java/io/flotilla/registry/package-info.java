/** The schema registry: a component of the broker that serves Confluent's REST API. */
@NullMarked
package io.flotilla.registry;

import org.jspecify.annotations.NullMarked;
