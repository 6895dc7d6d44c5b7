/** The routes with which people connect their own accounts to tools. */
@NullMarked
package io.signalbox.http.rest.account;

import org.jspecify.annotations.NullMarked;
