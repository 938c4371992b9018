using System.Text;
using Akka.Actor;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Host.Nodes;

/// <summary>
/// Keeps the addresses of the group's members in a file. A node with autopilot uses them as further seed nodes when it
/// starts again. Without them a restarted seed node would create a second Akka.Cluster, and no node could join again
/// while the seed node is down.
/// </summary>
/// <param name="file">The file, with an address on each line, and their checksums on the last one.</param>
/// <param name="self">The name of this node, which is not in the file.</param>
/// <param name="inner">Sends messages to the members.</param>
internal sealed class MemberFile(string file, NodeId self, IPeers inner) : IPeers
{
    private const char Checksums = '#';

    /// <summary>
    /// The addresses in a file, <c>host:port</c>; none if it does not exist. Other lines are left out, and so are
    /// addresses without their checksum. A file of 0.1.0 has no checksums.
    /// </summary>
    public static IReadOnlyList<string> Read(string file)
    {
        var lines = File.Exists(file) ? File.ReadAllLines(file) : [];
        var sums = Array.Find(lines, line => line.StartsWith(Checksums));
        return [.. lines.Where(line => MemberRules.IsHostAndPort(line) && sums?.Contains(SumOf(line)) != false)];
    }

    public void UpdateMembers(ClusterConfiguration configuration)
    {
        inner.UpdateMembers(configuration);
        var others = configuration.Members.Values.Where(member => member.Node != self).Select(member => member.Address)
            .ToList();
        try
        {
            string[] lines = [.. others, $"{Checksums} {string.Join(' ', others.Select(SumOf))}"];
            if (configuration.Members.IsEmpty || (File.Exists(file) && lines.SequenceEqual(File.ReadAllLines(file))))
                return;
            DurableFile.Write(file, Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n'));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The node works without the file. On a full disk the journal reports the problem.
        }
    }

    public void RecordSender(NodeId from, IActorRef at) => inner.RecordSender(from, at);

    public void Send(NodeId to, object message, IActorRef sender) => inner.Send(to, message, sender);

    public NodeId? At(Address address) => inner.At(address);

    private static string SumOf(string address) => $"{Crc32C.Of(Encoding.UTF8.GetBytes(address)):x8}";
}
