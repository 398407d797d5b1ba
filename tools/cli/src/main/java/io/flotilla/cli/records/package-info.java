/** {@code flotilla produce} and {@code flotilla consume}. */
package io.flotilla.cli.records;
