/** Database access at startup: its address, connection pools, migrations and the journal DAOs. */
@NullMarked
package io.signalbox.boot.database;

import org.jspecify.annotations.NullMarked;
