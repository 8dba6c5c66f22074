/**
 * The words of a query that say what it is about.
 *
 * Shape   pure functions; the page runs them.
 */

/** Question words and other words that any section could contain. On this site that includes "Kafka". */
const stopWords = new Set(
  `a about actually after all also an and another any apache are as at be because been before being between but by can cannot
  considered could decide decides did difference do does doing during each even ever explain for from get gets go goes had happen happens has have
  having how i if in inside instead into is it its just kafka like look make makes many me mean means much my need needed needs no not of on one
  only or other out over per rather really s should so some still such t than that the their them then there these they this
  to too up use used uses using versus vs was way we were what when where whether which while who whose why will with
  without work works would you your`.split(/\s+/),
);

/** Everyday words, and the words that the specification has for them. The first of a pair is a pattern. */
const synonyms: readonly (readonly [RegExp, string])[] = [
  [/^(messages?|data)$/, 'record'],
  [/^(die[sd]?|dead|crash(es|ed)?|fail(s|ed|ures?)?)$/, 'fail failure crash'],
  [/^(los(e|es|ing|s|t))$/, 'lose lost loss'],
  [/^(cho(ose|oses|sen)|pick(s|ed)?|select(s|ed)?)$/, 'choose elect'],
  [/^(finds?|found|locates?|discovers?)$/, 'find lookup'],
  [/^(knows?|notices?|detect(s|ed)?|learns?)$/, 'know detect learn'],
  [/^(remov|delet|drop|kick)\w*$/, 'remove delete leave'],
  [/^(assign(s|ed)?|distribut\w+|spread)$/, 'assign place'],
  [/^(stor(e|es|ed)|saved?|kept|keeps?)$/, 'store keep kept'],
  [/^(wakes?|back)$/, 'resume return'],
  [/^(old|previous|outdated)$/, 'former stale'],
  [/^(lag(s|ging)?|behind|slow)$/, 'lag behind slow'],
  [/^(duplicat\w+|twice)$/, 'duplicate twice'],
  [/^(writes?|written|wrote)$/, 'write append'],
  [/^(avoids?|stops|prevent(s|ed)?)$/, 'prevent'],
  [/^graceful(ly)?$/, 'controlled orderly'],
  [/^regist\w+$/, 'register registration'],
  [/^recover\w*$/, 'recover recovery'],
  [/^fsync\w*$/, 'flush'],
  [/^acked$/, 'acknowledged'],
  [/^hwm?$/, 'watermark'],
  [/^(servers?|machines?|hosts?)$/, 'broker node'],
  [/^(readers?|subscribers?)$/, 'consumer'],
  [/^(writers?|senders?|publishers?)$/, 'producer'],
  [/^(master|primary)$/, 'leader'],
  [/^(cop(y|ies|ied|ying)|backups?|mirror\w*)$/, 'replicate replica'],
  [/^(shar(e|es|ed|ing)|divid\w+)$/, 'assign share'],
  [/^remember\w*$/, 'store commit'],
  [/^(progress|position|bookmark)$/, 'offset'],
  [/^(eras|purg|discard)\w*$/, 'delete remove'],
  [/^(big|large|huge)(g?e?r|g?e?st)?$/, 'size large'],
  [/^(breaks?|broken?|outages?|gone)$/, 'fail failure'],
  [/^(undo\w*|cancel\w*|rollback)$/, 'abort'],
  [/^(allow(s|ed)?|access|rights|permissions?)$/, 'permission acl'],
  [/^encrypt\w*$/, 'tls'],
  [/^(s3|cloud|archiv\w+|offload\w*)$/, 'remote tier'],
  [/^(settings?|options?|configs?)$/, 'setting configuration'],
  [/^(rewinds?|replays?|seeks?)$/, 'lookup offset'],
  [/^(date|yesterday|ago)$/, 'time timestamp'],
  [/^(safely|cleanly)$/, 'controlled orderly'],
  [/^(safe|durable)$/, 'committed survive'],
];

/** Everyday phrases whose single words mean something else, and the word that replaces each. */
const phrases: readonly (readonly [RegExp, string])[] = [
  [/\b(thr[oe]w\w* (away|out)|g[eo]t\w* rid of)\b/g, 'delete'],
  [/\b(go|goes|going|went) (down|offline)\b/g, 'fails'],
  [/\bslow\w* down\b/g, 'throttle'],
  [/\b(shut\w* down|turn\w* off(?= (a|the) (broker|server|node)))\b/g, 'shutdown'],
  [/\b(?<!\b(a|the|its) )(log|sign)s? in\b/g, 'login'],
  [/\blook(s|ed|ing)? up\b/g, 'find'],
  [/\broll\w* back\b/g, 'abort'],
  [/\b(keep\w* up|fall\w* behind)\b/g, 'lag'],
];

/** Each word is a search of its own, so a pasted text is cut here. */
const MOST_KEYWORDS = 12;

/** A query that has only stop words keeps them. */
export function keywordsOf(query: string): string[] {
  const plain = phrases.reduce((text, [phrase, word]) => text.replace(phrase, word), query.toLowerCase());
  const words =
    plain
      .replace(/\w+n['’]t\b/g, '')
      .replace(/(?<=[a-z])-(?=[a-z])/g, ' ')
      .match(/[\p{L}\d]+(?:[._=-]-?[\p{L}\d]+)*/gu) ?? [];
  const keywords = words.filter((word) => !stopWords.has(word));
  return [...new Set(keywords.length > 0 ? keywords : words)].slice(0, MOST_KEYWORDS);
}

export const synonymsOf = (keyword: string): string[] =>
  synonyms.flatMap(([pattern, words]) => (pattern.test(keyword) ? words.split(' ') : []));

const stemOf = (word: string): string => word.replace(/(ing|ion|ed|es|e|s|y)$/, '');

/** The share of the keywords of both texts that they have in common, from 0 to 1. */
export function resemblance(query: string, heading: string): number {
  const asked = keywordsOf(query);
  const stems = keywordsOf(heading).map(stemOf);
  const common = stems.filter((stem) =>
    asked.some((word) => [word, ...synonymsOf(word)].map(stemOf).includes(stem)),
  );
  return common.length / Math.max(asked.length, stems.length);
}
