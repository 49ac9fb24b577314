/** Length of an id in a request. Ids have 25 characters. */
export const ID_LENGTH_MAX = 64;
