using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Host.Etcd.Protocol;
using Raft.Host.Nodes;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Rules.Tidy;

/// <summary>Rules for all types of the product.</summary>
public sealed class TidySpecs
{
    [Fact]
    public void No_two_types_have_the_same_name()
    {
        // The types of etcd's protocol have the names of etcd.
        var types = new[] { typeof(RaftEvent).Assembly, typeof(NodePlan).Assembly }.SelectMany(part => part.GetTypes())
            .Where(type => !type.IsNested && type.Namespace?.StartsWith("Raft.", StringComparison.Ordinal) == true
                && type.Namespace != typeof(PutRequest).Namespace);

        Nothing(types.GroupBy(type => type.Name).Where(same => same.Count() > 1)
            .Select(same => string.Join(" and ", same)));
    }

    /// <summary>The manual's samples keep the namespaces that its readers see.</summary>
    [Fact]
    public void The_namespace_of_a_spec_is_its_folder() => Nothing(
        from file in Repository.Files("Raft.Specs", ".cs")
        where file.Path.EndsWith("Specs.cs", StringComparison.Ordinal)
            && !file.Path.Contains("/Samples/", StringComparison.Ordinal)
            && !file.Lines.Contains($"namespace {file.Path[..file.Path.LastIndexOf('/')].Replace('/', '.')};")
        select file.Path);

    /// <summary>A record prints its public properties, and a stack overflow ends the process.</summary>
    [Fact]
    public void No_record_prints_itself_without_end()
    {
        const BindingFlags own = BindingFlags.Instance | BindingFlags.DeclaredOnly;
        var records = new[] { typeof(RaftEvent).Assembly, typeof(NodePlan).Assembly }
            .SelectMany(part => part.GetTypes()).Where(type => ((string[])["PrintMembers", "ToString"]).All(name =>
                type.GetMethods(own | BindingFlags.Public | BindingFlags.NonPublic)
                    .Any(method => method.Name == name && method.IsDefined(typeof(CompilerGeneratedAttribute)))))
            .ToList();

        Assert.Contains(typeof(Serving), records);
        Nothing(records.SelectMany(type => type.GetProperties(own | BindingFlags.Public))
            .Where(property => property.PropertyType == property.DeclaringType && !property.CanWrite)
            .Select(property => $"{property.DeclaringType}.{property.Name} should be a method"));
    }

    [Fact]
    public void No_message_and_no_event_uses_the_default_serializer_of_Akka()
    {
        using var system = ActorSystem.Create("tidy", RaftSettings.DefaultConfig());
        var spoken = typeof(RaftEvent).Assembly.GetTypes().Where(t => !t.IsAbstract && IsSpoken(t)).ToList();

        Assert.True(spoken.Count > 30, $"only {spoken.Count} types were found");
        Nothing(spoken
            .Where(t => system.Serialization.FindSerializerForType(t).Identifier != RaftSerializer.SerializerId)
            .Select(t => $"{t.Name} is not bound to {nameof(RaftSerializer)}"));
    }

    private static bool IsSpoken(Type type) =>
        typeof(RaftEvent).IsAssignableFrom(type) || typeof(PeerMessage).IsAssignableFrom(type)
        || typeof(IClientRequest).IsAssignableFrom(type) || typeof(CommandAnswer).IsAssignableFrom(type)
        || typeof(ReadAnswer).IsAssignableFrom(type) || type == typeof(PeerEnvelope) || type == typeof(ClientReturn)
        || type == typeof(ReturnBatch) || type == typeof(NodeStatus) || type == typeof(LogPage)
        || type == typeof(StateHash);

    /// <summary>Fails with each offence in full, which <c>Assert.Empty</c> would shorten.</summary>
    internal static void Nothing(IEnumerable<object> offences)
    {
        var all = offences.ToList();
        Assert.True(all.Count == 0, $"{all.Count}:\n{string.Join('\n', all.Take(60))}");
    }
}
