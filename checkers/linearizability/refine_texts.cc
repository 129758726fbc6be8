// Reduces the indefinite operations on a key of the key-value store.
//
// The result of a get consists of *pieces*: the initial text or the text of a put, and then the
// texts of appends. An indefinite operation cannot matter unless its text is a piece in some way
// of splitting some result. If there is only one way, the get certainly needs each piece.
#include <algorithm>
#include <ranges>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/linearizability/models.h"
#include "checkers/linearizability/seen.h"

namespace faultline::linearizability {
namespace {

// The texts of the puts and of the appends, as two tries.
class TextPieces {
 public:
  // Returns the node of the text, and adds it if it is new.
  std::uint32_t node_of(KvInput::Kind kind, std::string_view text) {
    std::uint32_t node = kind == KvInput::Kind::put ? puts : appends;
    for (const char letter : text) {
      node = children_.try_emplace(edge(node, letter), seen_.size()).first->second;
      if (node == seen_.size()) seen_.emplace_back();
    }
    return node;
  }

  Seen& seen(std::uint32_t node) { return seen_[node]; }

  // Marks the pieces of a result.
  void split(std::string_view result, std::uint32_t completion) {
    pieces_.clear();
    ways_.assign(result.size() + 1, 0);
    if (seen_[puts].sources > 0) add_piece({0, 0, puts, false}, 1);
    match(puts, result, 0, 1);
    for (std::size_t from = 0; from < result.size(); ++from) {
      if (ways_[from] > 0) match(appends, result, from, ways_[from]);
    }

    std::vector<bool> reaches_end(result.size() + 1, false);
    reaches_end.back() = true;
    for (const Piece& piece : std::views::reverse(pieces_)) {
      if (!reaches_end[piece.to]) continue;
      if (piece.is_append) reaches_end[piece.from] = true;  // Nothing precedes a put.
      seen_[piece.node].need_by(ways_.back() == 1 ? completion : no_event);
    }
  }

 private:
  struct Piece {
    std::size_t from;
    std::size_t to;
    std::uint32_t node;
    bool is_append;
  };

  static constexpr std::uint32_t puts = 0;
  static constexpr std::uint32_t appends = 1;
  static constexpr int several = 2;

  static std::uint64_t edge(std::uint32_t node, char letter) {
    return std::uint64_t{node} << 8 | static_cast<unsigned char>(letter);
  }

  void add_piece(const Piece& piece, int ways) {
    pieces_.push_back(piece);
    ways_[piece.to] = std::min(ways_[piece.to] + ways, several);
  }

  // Adds each text of the trie `node` that `result` has at `from`, except for the empty one.
  void match(std::uint32_t node, std::string_view result, std::size_t from, int ways) {
    const bool is_append = node == appends;
    for (std::size_t at = from; at < result.size(); ++at) {
      const auto child = children_.find(edge(node, result[at]));
      if (child == children_.end()) return;
      node = child->second;
      if (seen_[node].sources > 0) add_piece({from, at + 1, node, is_append}, ways);
    }
  }

  std::unordered_map<std::uint64_t, std::uint32_t> children_;
  std::vector<Seen> seen_{Seen{}, Seen{}};  // One for each node, beginning with the two roots.
  std::vector<Piece> pieces_;  // The puts, and then the appends in order of their start.
  std::vector<int> ways_;      // The ways to split each prefix of the result, up to `several`.
};

}  // namespace

void Kv::refine(std::span<const KvOperation> operations, std::vector<Item>& items) const {
  if (!has_indefinite(items)) return;
  TextPieces pieces;
  ++pieces.seen(pieces.node_of(KvInput::Kind::put, initial_state(*this, operations, items)))
        .sources;
  for (const Item& item : items) {
    const KvInput& input = operations[item.index].input;
    if (input.kind != KvInput::Kind::get)
      ++pieces.seen(pieces.node_of(input.kind, input.value)).sources;
  }
  for (const Item& item : items) {
    const KvOperation& operation = operations[item.index];
    if (operation.input.kind == KvInput::Kind::get)
      pieces.split(operation.output.value, item.completion);
  }

  std::erase_if(items, [&](Item& item) {
    if (!item.optional()) return false;
    const KvInput& input = operations[item.index].input;
    const Seen& seen = pieces.seen(pieces.node_of(input.kind, input.value));
    seen.bound(item);
    return !seen.is_needed;
  });
}

}  // namespace faultline::linearizability
