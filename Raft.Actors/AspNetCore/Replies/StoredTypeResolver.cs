using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Machines;

namespace Raft.AspNetCore;

/// <summary>
/// Adds the library's collections and the names of subclasses to an application's contracts. A converter would hide the
/// items of a collection from OpenAPI, so these get the contracts that generated code uses for immutable collections.
/// </summary>
/// <param name="inner">The application's contracts.</param>
/// <param name="refusesLoss">Whether they get the <see cref="LossChecks"/>.</param>
internal sealed class StoredTypeResolver(IJsonTypeInfoResolver inner, bool refusesLoss) : IJsonTypeInfoResolver
{
    /// <summary>Each method is called with the real types of the items in place of <c>int</c>.</summary>
    private static readonly Dictionary<Type, Func<JsonSerializerOptions, JsonTypeInfo>> Collections = new()
    {
        [typeof(RaftList<>)] = OfList<int>,
        [typeof(RaftSet<>)] = OfSet<int>,
        [typeof(RaftMap<,>)] = OfMap<int, int>,
        [typeof(ImmutableStack<>)] = OfStack<int>,
    };

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        if (type.IsGenericType && Collections.TryGetValue(type.GetGenericTypeDefinition(), out var factory)
            && !options.Converters.Any(converter => converter.CanConvert(type)))
        {
            var collection = (JsonTypeInfo)factory.Method.GetGenericMethodDefinition()
                .MakeGenericMethod(type.GenericTypeArguments).Invoke(null, [options])!;
            collection.NumberHandling = null;   // that of the options
            return collection;
        }

        var contract = inner.GetTypeInfo(type, options);
        if (contract is not null && JsonContracts.HasMembers(contract))
            NameSubclasses(contract);
        if (contract is not null && refusesLoss)
            LossChecks.AddTo(contract);
        return contract;
    }

    /// <summary>The application's own <c>[JsonDerivedType]</c> stays as it is.</summary>
    private static void NameSubclasses(JsonTypeInfo contract)
    {
        foreach (var (name, type) in TypeNames.Below(contract.Type).Where(named => named.Value != contract.Type))
        {
            var listed = (contract.PolymorphismOptions ??= new()).DerivedTypes;
            if (!listed.Any(one => one.DerivedType == type || name.Equals(one.TypeDiscriminator)))
                listed.Add(new JsonDerivedType(type, name));
        }

        // System.Text.Json would throw a NotSupportedException, which ASP.NET Core answers with 500 and not with 400.
        if (contract is { Type.IsAbstract: true, PolymorphismOptions.TypeDiscriminatorPropertyName: var property })
            contract.CreateObject ??= () => throw new JsonException($"A {contract.Type.Name} needs its {property}");
    }

    private static JsonTypeInfo<RaftList<T>> OfList<T>(JsonSerializerOptions options) =>
        JsonMetadataServices.CreateImmutableEnumerableInfo<RaftList<T>, T>(options, new(), items => new(items));

    private static JsonTypeInfo<RaftSet<T>> OfSet<T>(JsonSerializerOptions options) =>
        JsonMetadataServices.CreateImmutableEnumerableInfo<RaftSet<T>, T>(options, new(), items => new(items));

    // System.Text.Json writes the top first, and would read it as the bottom.
    private static JsonTypeInfo<ImmutableStack<T>> OfStack<T>(JsonSerializerOptions options) =>
        JsonMetadataServices.CreateImmutableEnumerableInfo<ImmutableStack<T>, T>(
            options, new(), items => ImmutableStack.CreateRange(items.Reverse()));

    private static JsonTypeInfo<RaftMap<TKey, TValue>> OfMap<TKey, TValue>(JsonSerializerOptions options)
        where TKey : notnull =>
        StorableTypes.IsAtom(typeof(TKey)) || StorableTypes.HasConverter(typeof(TKey), options)
            ? JsonMetadataServices.CreateImmutableDictionaryInfo<RaftMap<TKey, TValue>, TKey, TValue>(
                options, new(), pairs => new(pairs))
            : JsonMetadataServices.CreateImmutableEnumerableInfo<RaftMap<TKey, TValue>, KeyValuePair<TKey, TValue>>(
                options, new(),
                pairs => pairs.Any(pair => pair.Key is null)
                    ? throw new JsonException("An item has no key")
                    : new(pairs));
}
