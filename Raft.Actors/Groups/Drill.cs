using Akka.Event;
using Raft.Actors.Protocol;

namespace Raft.Actors;

/// <summary>Keeps a restored copy of production from acting on the outside: <c>raft.drill</c>.</summary>
internal static class Drill
{
    /// <summary>
    /// Whether some work must not start beside a node. That is reported, because the setting may be left over in
    /// production. Work that starts although effects are held gets a warning.
    /// </summary>
    /// <param name="group">The node.</param>
    /// <param name="work">The name of the work, as the beginning of a sentence.</param>
    public static bool Holds(RaftGroup group, string work)
    {
        if (group.Settings.IsDrill)
        {
            var held = new Symptom(ProblemCode.EffectsHeld, group.Settings.Node, $"{work} is held by raft.drill.");
            group.Link.Health.Report(work, [held]);
            group.System.Log.Warning(
                "Group {0}: {1} Unless this is a drill, remove the setting and restart the node", group.Name,
                held.Sentence);
        }
        else if (group.Settings.HoldsEffects)
            group.System.Log.Warning(
                "Group {0}: {1} is not held by raft.hold-effects. If this is a drill, set raft.drill = on", group.Name,
                work);
        return group.Settings.IsDrill;
    }
}
