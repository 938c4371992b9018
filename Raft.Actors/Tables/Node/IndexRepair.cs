using System.Text;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;

namespace Raft.Actors.Machines;

/// <summary>
/// Has an index built again in which a request has met a wrong entry. A leader with a wrong row leaves such an entry on
/// all nodes. But the fault can also be this node's own, and then the new index would miss a row. So the members first
/// check their rows, and a node that fails the check repairs itself instead.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Gets the warning.</param>
/// <param name="tables">Its state machine.</param>
/// <param name="audit">Checks its rows.</param>
/// <param name="submit">Handles a request like that of a client.</param>
internal sealed class IndexRepair(
    INodeState node, INodeThread thread, TableEngine tables, RowAudit audit, Action<ClientCall, ICaller> submit)
    : ICaller
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private (WrongEntry? Of, TableRequestKind Kind) _asked;
    private TimeSpan _againAt;

    public void TurnEnded()
    {
        if (tables.WrongEntry is not { } wrong || !node.HasState)
            return;
        if (!tables.Binding.Catalog.Indexes.Any(index => index.Id == wrong.Index.Id))
            tables.WrongEntry = null;
        else if (tables.AuditOrderedAt <= wrong.Position)
            Ask(wrong, TableRequestKind.Audit, []);
        else if (audit.PassedAt > wrong.Position || tables.Disk.Rows.File is null)
            Ask(wrong, TableRequestKind.RebuildIndex, Encoding.UTF8.GetBytes(wrong.Index.Name));
    }

    // The applied state shows whether a request has arrived.
    void ICaller.Answer(ClientAnswer answer)
    {
    }

    private void Ask(WrongEntry wrong, TableRequestKind kind, byte[] body)
    {
        if (_asked == (wrong, kind) && node.Now < _againAt)
            return;
        if (_asked.Of != wrong)
            thread.WarnOfRepair(
                $"The index {wrong.Index.Name} has an entry that does not match its row. The members check their rows, "
                + "and then build the index again. Requests that need it wait: see \"A wrong row\" in repairs.md",
                null);
        (_asked, _againAt) = ((wrong, kind), node.Now + Pause);
        submit(new ClientCall(0, new ClientCommand(TableMessages.Request(kind, body)), 0), this);
    }
}
