using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Raft.Actors.Machines;
using Raft.AspNetCore;

namespace Microsoft.AspNetCore.Http;

/// <summary>Prepares an application's JSON options for the types of commands, queries and replies.</summary>
public static class RaftJsonOptions
{
    /// <summary>
    /// Lets the options read and write all types that a state machine can store: the library's collections, tuples and
    /// other public fields, subclasses by their <c>[RaftType]</c>, <c>BigInteger</c> and NaN. A <c>DateTime</c> with an
    /// offset is read as UTC, and a <c>DateTimeOffset</c> without one is refused. Call it after you have added your own
    /// converters and contexts, which then take precedence. A type in a message or a reply that would lose data then
    /// throws an exception with the remedy. The stored format does not depend on these options.
    /// </summary>
    /// <returns>The same options.</returns>
    /// <exception cref="InvalidOperationException">The options have been used, so they cannot change.</exception>
    public static JsonSerializerOptions AddRaftTypes(this JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return Complete(options, refusesLoss: true);
    }

    /// <summary>An application that has not asked for the checks must not fail because of them.</summary>
    internal static JsonSerializerOptions Complete(JsonSerializerOptions options, bool refusesLoss)
    {
        if (options.TypeInfoResolverChain is [StoredTypeResolver])
            return options;
        options.IncludeFields = true;
        options.NumberHandling |= JsonNumberHandling.AllowNamedFloatingPointLiterals;
        options.AllowOutOfOrderMetadataProperties = true;       // JSON has no order, so $type can be anywhere
        if (options.MaxDepth == 0)
            options.MaxDepth = JsonFormat.MaxDepth;
        options.Converters.Add(new UtcTimeConverter());
        options.Converters.Add(new OffsetTimeConverter());
        options.Converters.Add(new BigIntegerConverter());

        // A generated context knows neither the subclasses nor the pairs of a map, so those need reflection.
        options.TypeInfoResolver = new StoredTypeResolver(
            JsonTypeInfoResolver.Combine([.. options.TypeInfoResolverChain, new DefaultJsonTypeInfoResolver()]),
            refusesLoss);
        return options;
    }
}
