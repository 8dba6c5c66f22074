/**
 * Gives long unions their names back. The compiler resolves a type such as `RequirementId` to all its
 * members, and TypeDoc would print them in each signature.
 */
import {
  type Context,
  DeclarationReflection,
  makeRecursiveVisitor,
  ParameterReflection,
  ReferenceType,
  type Reflection,
  ReflectionKind,
  SignatureReflection,
  type SomeType,
  TypeParameterReflection,
  type UnionType,
} from 'typedoc';

/** A shorter union says more than its name. */
const FEWEST_MEMBERS = 12;

interface NamedUnion {
  readonly alias: Reflection;
  readonly members: ReadonlySet<unknown>;
}

/** Lists the documented aliases for long unions of strings, the longest first. */
function namedUnions(context: Context): NamedUnion[] {
  const checker = context.programs[0]!.getTypeChecker();
  return context.project
    .getReflectionsByKind(ReflectionKind.TypeAlias)
    .flatMap((alias) => {
      const symbol = context.getSymbolFromReflection(alias);
      const type = symbol && checker.getDeclaredTypeOfSymbol(symbol);
      if (!type?.isUnion() || !type.types.every((member) => member.isStringLiteral())) return [];
      return { alias, members: new Set(type.types.map(({ value }) => value)) };
    })
    .filter(({ members }) => members.size >= FEWEST_MEMBERS)
    .sort((a, b) => b.members.size - a.members.size);
}

/** The types that the page of a reflection prints for it. */
function typesOf(reflection: Reflection): (SomeType | undefined)[] {
  if (reflection instanceof TypeParameterReflection) return [reflection.type, reflection.default];
  if (reflection instanceof DeclarationReflection)
    return [reflection.type, ...(reflection.extendedTypes ?? []), ...(reflection.implementedTypes ?? [])];
  return reflection instanceof SignatureReflection || reflection instanceof ParameterReflection
    ? [reflection.type]
    : [];
}

/** Wherever a union has all members of a documented alias, it replaces them by a link to that alias. */
export function nameLongUnions(context: Context): void {
  const { project } = context;
  const named = namedUnions(context);

  const shorten = (union: UnionType): void => {
    for (const { alias, members } of named) {
      if (union.types.length < members.size) continue;
      const others = union.types.filter((type) => type.type !== 'literal' || !members.has(type.value));
      if (union.types.length - others.length === members.size)
        union.types = [ReferenceType.createResolvedReference(alias.name, alias, project), ...others];
    }
  };

  const visitor = makeRecursiveVisitor({ union: shorten });
  for (const reflection of Object.values(project.reflections)) {
    if (named.some(({ alias }) => alias === reflection)) continue;
    for (const type of typesOf(reflection)) type?.visit(visitor);
  }
}
