/** Identifiers and wording that all packages of the broker share. Depends on none of them. */
package io.flotilla.broker.model;
