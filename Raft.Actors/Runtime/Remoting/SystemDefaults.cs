using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Configuration;

namespace Raft.Actors.Protocol.Serialization;

/// <summary>
/// Adds the library's defaults and its serializer to an actor system that started without them. The settings of
/// Akka.Remote are not among them: it has read its own already, and the configuration must show these.
/// </summary>
internal sealed class SystemDefaults : IExtension
{
    private const string SilenceKey = "akka.remote.transport-failure-detector.acceptable-heartbeat-pause";

    // Longer than any value with which a group is soon back after a network failure.
    private static readonly TimeSpan LongSilence = TimeSpan.FromSeconds(15);

    private SystemDefaults()
    {
    }

    /// <summary>Adds them. Later calls do nothing.</summary>
    public static void AddTo(ActorSystem system) => Provider.Instance.Apply(system);

    /// <summary>Each setting of Akka.Remote that has the library's value, with the default of Akka.NET.</summary>
    public static IEnumerable<string> RemoteChanges(Config used)
    {
        var ours = SettingsReader.RemoteDefaults();
        var akka = ConfigurationFactory.FromResource<Akka.Remote.RemoteSettings>(
            "Akka.Remote.Configuration.Remote.conf");
        return KeysBelow("akka.remote").Where(key => used.GetString(key) == ours.GetString(key))
            .Select(key => $"{key} = {ours.GetString(key)} (instead of {akka.GetString(key)})");

        IEnumerable<string> KeysBelow(string path) => ours.GetValue(path).IsObject()
            ? ours.GetConfig(path).AsEnumerable().SelectMany(child => KeysBelow($"{path}.{child.Key}"))
            : [path];
    }

    private static void CheckRemote(ExtendedActorSystem system)
    {
        if (!system.Provider.DefaultAddress.HasGlobalScope)
            return;
        if (system.Log.IsInfoEnabled && RemoteChanges(system.Settings.Config).ToList() is [_, ..] changes)
            system.Log.Info(
                "These settings of Raft apply to all actors of this system, unless your HOCON overrides them: {0}",
                string.Join(", ", changes));
        var silence = system.Settings.Config.GetTimeSpan(SilenceKey, TimeSpan.Zero);
        if (silence > LongSilence)
            system.Log.Warning(
                "Akka.Remote keeps a silent connection for {0} s, so the nodes of a group can miss each other for so "
                + "long after a network failure. Start the actor system with the library's settings: add "
                + "RaftSettings.DefaultConfig() as the fallback of its configuration",
                silence.TotalSeconds);
    }

    private sealed class Provider : ExtensionIdProvider<SystemDefaults>
    {
        public static readonly Provider Instance = new();

        public override SystemDefaults CreateExtension(ExtendedActorSystem system)
        {
            CheckRemote(system);
            system.Settings.InjectTopLevelFallback(SettingsReader.Defaults());
            RaftSerializer.Bind(system);
            return new SystemDefaults();
        }
    }
}
