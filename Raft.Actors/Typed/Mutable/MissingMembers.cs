using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;

namespace Raft.Actors.Machines;

/// <summary>
/// The members that the stored data of one machine really lacks, with the values that they get instead. Akka's JSON
/// names the class of each object, so this includes classes that no declared type leads to. Any thread may use it.
/// </summary>
internal sealed class MissingMembers(AkkaFormat format)
{
    private readonly ConcurrentDictionary<string, Member[]> _byClass = new();
    private ImmutableDictionary<string, MemberDefault> _found = ImmutableDictionary<string, MemberDefault>.Empty;

    /// <summary>By the paths of <see cref="AkkaDefaults"/>. It only grows, up to the members of the program.</summary>
    public ImmutableDictionary<string, MemberDefault> Found => Volatile.Read(ref _found);

    /// <summary>Goes through a command or a state that Akka's JSON has read.</summary>
    public void FindIn(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new() { MaxDepth = int.MaxValue });
        var (outer, unseen) = (new Stack<List<Member>?>(), default(List<Member>));
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType == JsonTokenType.StartObject)
                {
                    outer.Push(unseen);
                    unseen = null;
                }
                else if (reader.TokenType == JsonTokenType.EndObject)
                {
                    foreach (var (_, path, value) in unseen ?? [])
                        ImmutableInterlocked.TryAdd(ref _found, path, value);
                    unseen = outer.Pop();
                }
                else if (reader.TokenType == JsonTokenType.PropertyName && unseen is not null)
                    CrossOut(ref reader, unseen);
                else if (reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("$type"u8))
                    unseen = MembersOf(ref reader);
            }
        }
        catch (Exception unusual) when (unusual is JsonException or InvalidOperationException)
        {
            // Only a user's converter writes such JSON, and then it decides what is stored.
        }
    }

    private static void CrossOut(ref Utf8JsonReader name, List<Member> unseen)
    {
        for (var at = unseen.Count - 1; at >= 0; at--)
        {
            if (name.ValueTextEquals(unseen[at].Name))
                unseen.RemoveAt(at);
        }
    }

    private List<Member> MembersOf(ref Utf8JsonReader reader)
    {
        reader.Read();
        var name = reader.GetString() ?? "";
        if (_byClass.TryGetValue(name, out var known))
            return [.. known];
        var members = AkkaDefaults.OfClass(format, name);
        if (_byClass.Count < AkkaDefaults.MostTypes)
            _byClass[name] = members;
        return [.. members];
    }

    /// <summary>A member by its name in the JSON, and by its path.</summary>
    internal sealed record Member(string Name, string Path, MemberDefault Default);
}
