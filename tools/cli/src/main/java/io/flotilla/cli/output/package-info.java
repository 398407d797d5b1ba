/** Tables, JSON, progress lines and escaping: how commands print. */
package io.flotilla.cli.output;
