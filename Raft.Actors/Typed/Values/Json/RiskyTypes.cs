using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Actors.Machines;

/// <summary>
/// The types that a <see cref="TypedMachine{TCommand, TQuery, TAnswer, TState}"/> warns about at its start. It does not
/// refuse them, because a program with such a type can run, and must still replay its log.
/// </summary>
internal static class RiskyTypes
{
    private const string Unreadable = "so a command with it is refused, and a state with it never replaces the log";

    /// <summary>What is wrong with a type, and the remedy; or null.</summary>
    public static string? ProblemOf(JsonTypeInfo contract) => contract switch
    {
        {
            Converter: JsonCollections.IConverter, Type.GenericTypeArguments: [{ IsPrimitive: false } key, ..],
            Type.Name: "ImmutableDictionary`2" or "ImmutableHashSet`1" or "ConcurrentDictionary`2",
        } when !key.IsEnum && key != typeof(Guid) =>
            "has an order that differs between processes, so no result may depend on it. Use RaftMap or RaftSet",
        { Kind: JsonTypeInfoKind.Enumerable } or { Type.IsVariableBoundArray: true } when !ReadsEmpty(contract) =>
            $"cannot be read, {Unreadable}. Use a List or an ImmutableList",
        { Kind: not JsonTypeInfoKind.Object } or { Type.IsAbstract: true } => null,
        _ when contract.Properties.Any(member => member.IsExtensionData) =>
            $"has [JsonExtensionData], {Unreadable}. Use an ordinary dictionary",
        { Type.Namespace: "System.Collections.Generic", Type.IsValueType: false } =>
            $"does not show its items, {Unreadable}. Use a List or a SortedSet",
        { CreateObject: null } when (contract.ConstructorAttributeProvider as ConstructorInfo)?.GetParameters().Length
            != contract.Properties.Count(member => member.AssociatedParameter is { IsMemberInitializer: false }) =>
            $"cannot be created, {Unreadable}. Give it a public constructor whose parameters match its properties",
        _ => null,
    };

    private static bool ReadsEmpty(JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.Deserialize("[]"u8, contract) is not null;
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            return false;
        }
    }
}
