using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>Creates and prints the values of <see cref="RandomTypes"/>, without any code of the library.</summary>
internal sealed class RandomObjects(Random random)
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Whether a value was nested about as deeply as a snapshot can be.</summary>
    public bool WentDeep { get; private set; }

    /// <summary>All fields and items of a value, with the names of their types.</summary>
    public static string Print(object? value) => value switch
    {
        null => "null",
        DateTime time => $"{time:O}",
        string or IFormattable => $"'{Convert.ToString(value, CultureInfo.InvariantCulture)}'",
        IEnumerable items => $"[{string.Join(' ', items.Cast<object?>().Select(Print))}]",
        _ => $"{value.GetType().Name}({string.Join(' ', Fields(value.GetType()).Select(
            field => Print(field.GetValue(value))))})",
    };

    /// <param name="type">The type of the value.</param>
    /// <param name="size">The items of its outermost collections.</param>
    public object? Next(Type type, int size)
    {
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return random.Next(3) == 0 ? null : Next(inner, size);
        if (Atom(type) is { } atom)
            return atom;
        if (type.Name.StartsWith("Chain", StringComparison.Ordinal))
            return Chain(type, size > 2 && random.Next(2) == 0 ? random.Next(55, 135) : random.Next(3));
        if (type.IsAssignableTo(typeof(IEnumerable)))
            return Collection(type, size, item => Next(item, random.Next(3)));
        if (type is { IsSealed: false })
            type = random.GetItems(
                type.Assembly.GetTypes().Where(one => !one.IsAbstract && type.IsAssignableFrom(one)).ToArray(), 1)[0];
        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in Fields(type))
            field.SetValue(value, Next(field.FieldType, size));
        return value;
    }

    private static IEnumerable<FieldInfo> Fields(Type? type) =>
        type is null ? [] : Fields(type.BaseType).Concat(type.GetFields(Own));

    private object? Atom(Type type) => type.IsEnum ? Enum.ToObject(type, random.Next(2)) : type.Name switch
    {
        nameof(Int32) => random.Next(3) == 0 ? 0 : random.Next(),
        nameof(Int64) => random.NextInt64(),
        nameof(Double) => random.Next(5) == 0 ? double.NaN : random.NextDouble(),
        nameof(Decimal) => random.Next(1000) / 4m,
        nameof(String) => new string((char)random.Next(200), random.Next(40)),
        nameof(Guid) => new Guid(random.Next(), 1, 2, new byte[8]),
        nameof(DateTime) => new DateTime(random.NextInt64(1L << 60), DateTimeKind.Utc),
        _ => null,
    };

    private object Chain(Type type, int depth)
    {
        WentDeep |= depth > 50;
        var link = Fields(type).Single().FieldType;
        return Activator.CreateInstance(
            type, Collection(link, Math.Min(depth, 1), item => item == type ? Chain(type, depth - 1) : "key"))!;
    }

    private object Collection(Type type, int size, Func<Type, object?> next)
    {
        var parts = type.GenericTypeArguments;
        var item = parts.Length == 2
            ? typeof(KeyValuePair<,>).MakeGenericType(parts)
            : parts.FirstOrDefault(typeof(byte));
        var items = Array.CreateInstance(item, size);
        for (var at = 0; at < size; at++)
        {
            items.SetValue(parts switch
            {
                [] => (byte)random.Next(),
                [_] => next(item),
                _ => Activator.CreateInstance(item, next(parts[0]), next(parts[1])),
            }, at);
        }

        var factory = typeof(ImmutableList).Assembly.GetType($"{type.Namespace}.{type.Name.Split('`')[0]}");
        return factory is null
            ? Activator.CreateInstance(type, items)!
            : factory.GetMethods().First(one => one.Name == "CreateRange" && one.GetParameters().Length == 1)
                .MakeGenericMethod(item).Invoke(null, [items])!;
    }
}
