/** Data of older releases, rolling upgrades and rollbacks. */
package io.flotilla.itests.upgrades;
