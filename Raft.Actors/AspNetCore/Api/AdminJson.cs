using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Unicode;

namespace Raft.AspNetCore;

/// <summary>Reads and writes the bodies of the routes without reflection.</summary>
[JsonSerializable(typeof(StatusBody))]
[JsonSerializable(typeof(IReadOnlyList<GroupProblemBody>))]
[JsonSerializable(typeof(MembersBody))]
[JsonSerializable(typeof(IReadOnlyList<MemberBody>))]
[JsonSerializable(typeof(TransferBody))]
[JsonSerializable(typeof(TransferredBody))]
[JsonSerializable(typeof(SnapshotBody))]
[JsonSerializable(typeof(ResetBody))]
[JsonSerializable(typeof(HoldBody))]
[JsonSerializable(typeof(Actors.BootstrapResult))]
[JsonSerializable(typeof(LogBody))]
[JsonSerializable(typeof(HashBody))]
[JsonSerializable(typeof(EffectIdsBody))]
[JsonSerializable(typeof(VersionBody))]
[JsonSerializable(typeof(FeedFrame))]
[JsonSerializable(typeof(DashboardBody))]
[JsonSerializable(typeof(ProblemBody))]
internal sealed partial class AdminJson : JsonSerializerContext
{
    /// <summary>The context to use.</summary>
    public static AdminJson Bodies { get; } = new(NewOptions());

    /// <summary>They escape characters that have a meaning in HTML, and no letters of any language.</summary>
    public static JsonSerializerOptions NewOptions() => new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.Create(UnicodeRanges.All),
    };
}
