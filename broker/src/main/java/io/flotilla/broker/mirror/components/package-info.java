/** Components that mirror another cluster. */
package io.flotilla.broker.mirror.components;
