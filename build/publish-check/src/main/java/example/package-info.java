// SPDX-License-Identifier: Apache-2.0
/** The program with which build/publish checks the libraries. */
package example;
