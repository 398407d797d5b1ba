/** A client of any registry that speaks Confluent's REST API, and what the commands and the console build on it. */
@NullMarked
package io.flotilla.schemas.client;

import org.jspecify.annotations.NullMarked;
