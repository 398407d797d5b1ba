/** What all commands share: connection options, argument types, and usage and command errors. */
package io.flotilla.cli.options;
