/** The container image, Compose, and a first use on a clean machine. */
package io.flotilla.itests.containers;
