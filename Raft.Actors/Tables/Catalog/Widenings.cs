using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The changes of a type that leave all stored JSON and all bytes of indexes valid: <c>int</c> to <c>long</c>, and
/// <c>T</c> to <c>T?</c>. The catalog takes the wider type and remembers the narrower one, so it can tell a rollback
/// from a careless narrowing.
/// </summary>
internal static class Widenings
{
    private const string Narrow = nameof(Int32), Wide = nameof(Int64);

    /// <summary>The stored shape with the wider type of a release, or null if that is no wider.</summary>
    public static Shape? Widened(Shape stored, Shape own) => Includes(own, stored)
        ? stored with
        {
            Type = own.Type,
            IsNullable = own.IsNullable,
            FormerTypes = (byte)(stored.FormerTypes | BitOf(stored)),
        }
        : null;

    /// <summary>Whether a release has a type that the stored shape has had.</summary>
    public static bool IsFormer(Shape stored, Shape own) =>
        Includes(stored, own) && (stored.FormerTypes & BitOf(own)) != 0;

    /// <summary>The types that a shape has had.</summary>
    public static IEnumerable<Shape> FormersOf(Shape stored) =>
        from type in stored.Type == Wide ? [Narrow, Wide] : new[] { stored.Type }
        from isNullable in (bool[])[false, true]
        let former = stored with { Type = type, IsNullable = isNullable, FormerTypes = 0 }
        where IsFormer(stored, former)
        select former;

    /// <summary>Whether a release with a former type can hold a stored value.</summary>
    public static bool Holds(Shape own, JsonElement value) => value.ValueKind == JsonValueKind.Null
        ? own.IsNullable
        : own.Type != Narrow || value.ValueKind != JsonValueKind.Number || value.TryGetInt32(out _);

    /// <summary>Marks for what a type can hold beyond its narrowest form, so that a wider release knows more.</summary>
    public static IEnumerable<string> RangesOf(Shape shape) =>
        new[] { shape.IsNullable ? "null" : null, shape.Type == Wide ? Wide : null }.OfType<string>();

    /// <summary>The type that decides the bytes in an index.</summary>
    public static string SortedAs(Shape shape) => shape.Type == Narrow ? Wide : shape.Type;

    private static bool Includes(Shape wider, Shape narrower) => wider.Kind == narrower.Kind
        && (wider.IsNullable || !narrower.IsNullable)
        && (wider.Type == narrower.Type || (wider.Kind, narrower.Type, wider.Type) == (ShapeKind.Atom, Narrow, Wide));

    private static int BitOf(Shape shape) => 1 << ((shape.Type == Wide ? 2 : 0) + (shape.IsNullable ? 1 : 0));
}
